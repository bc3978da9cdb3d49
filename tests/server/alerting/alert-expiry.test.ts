import { afterAll, beforeAll, expect, test } from 'vitest';
import { AGENT_NUMBERS } from '@/common/protocol/saved-alerts';
import { expireAlerts } from '@/server/alerting/retention-store';
import { AlertRig } from './alert-rig';

const MINUTE = 60_000;
const DAY = 1_440 * MINUTE;
const PARTS = ['AlertMember', 'AlertTold', 'AlertEvent'];

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose](), 60_000);

async function idsIn(table: string, column = 'incidentId') {
  const { rows } = await rig.database.query<{ id: string }>(
    `SELECT DISTINCT "${column}"::text AS id FROM "${table}" ORDER BY 1`,
  );
  return rows.map(({ id }) => id);
}

test('old resolved incidents expire with their related rows, including agent-numbered ones', async () => {
  await rig.addNodes('db-1');
  await rig.addChannel('ops');
  await rig.route('ops');
  for (const check of ['linux.disks', 'linux.memory', 'linux.load']) {
    await rig.check('db-1', check, 'critical');
    await rig.look();
    await rig.check('db-1', check, 'ok');
    await rig.pass(MINUTE);
    await rig.pass(10 * MINUTE);
  }
  const agents = BigInt(AGENT_NUMBERS.first + 7);
  await rig.database.query('UPDATE "AlertIncident" SET id = $1 WHERE id = 1', [agents]);
  for (const part of PARTS) {
    await rig.database.query(`UPDATE "${part}" SET "incidentId" = $1 WHERE "incidentId" = 1`, [
      agents,
    ]);
  }
  await rig.database.query(
    `INSERT INTO "AlertExternal" VALUES ('f1', 'Lost', 'warning', $1, '', '{}', $1)`,
    [new Date(rig.clock.wallMs())],
  );
  await rig.database.query(
    `INSERT INTO "AlertSilence" (id, silence, "createdBy", "createdById", "createdAt", "overAt")
     VALUES ('over', '{}', '', '', $1, $1), ('endless', '{}', '', '', $1, NULL)`,
    [new Date(rig.clock.wallMs())],
  );
  await rig.restart();
  await rig.pass(401 * DAY);
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();

  await expireAlerts(rig.database, rig.clock.wallMs());
  expect(await idsIn('AlertIncident', 'id')).toEqual(['4']);
  for (const part of PARTS) expect(await idsIn(part)).toEqual(['4']);
  expect(await idsIn('AlertExternal', 'fingerprint')).toEqual([]);
  expect(await idsIn('AlertSilence', 'id')).toEqual(['endless']);
});
