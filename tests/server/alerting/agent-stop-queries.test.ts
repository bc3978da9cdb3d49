import { expect, onTestFinished, test } from 'vitest';
import { serverOutage } from '@/common/alerting/server-outage';
import { withStopReasons } from '@/server/alerting/agent-stop-queries';
import { nodeOf } from '../../common/alerting/engine/fleet';
import { openTestDatabase } from '../../support/test-database';

test('the alert of a stopped poller names the devices that are no longer polled', async () => {
  const database = await openTestDatabase();
  onTestFinished(() => database.close());
  const add = (name: string, ago: string) =>
    database.query(
      `INSERT INTO "Node" (id, "publicKey", hostname, name, "lastReportAt") VALUES ($1, $2, $1, $1, now() - $3::interval)`,
      [name, new Uint8Array(Buffer.from(name.padEnd(32))), ago],
    );
  await add('poller', '1 minute');
  await add('web', '1 hour');
  for (const [name, ago, polledBy, error] of [
    ['not-yet-due', '90 seconds', 'poller', ''],
    ['without-poller', '80 seconds', '', 'No node can poll the device.'],
    ['taken-over', '5 seconds', 'other', ''],
    ['never-polled', '9 days', '', 'No node can poll the device.'],
  ]) {
    await add(name, ago);
    await database.query(
      `INSERT INTO "Device" ("nodeId", settings, version, "polledBy", error) VALUES ($1, '{}', '2c', $2, $3)`,
      [name, polledBy, error],
    );
  }
  const down = ['poller', 'web', 'without-poller'].map((nodeId) => ({
    ...nodeOf(nodeId, 'critical'),
    ...{ nodeId, text: 'down' },
  }));
  expect((await withStopReasons(database, down)).map(({ text }) => text)).toEqual([
    'down; devices no longer polled: not-yet-due, without-poller',
    'down',
    'down',
  ]);
});

test('the alert of an unreachable server mentions devices', () => {
  expect(serverOutage('default', 'web-1', 0).text).toContain('devices may no longer be polled');
});
