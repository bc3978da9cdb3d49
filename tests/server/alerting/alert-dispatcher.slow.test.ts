import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { alertMatcher } from '@/common/alerting/alert-matcher';
import { RECONNECT_MS_MAX } from '@/common/fleet/node';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { saveFallbackLog } from '@/server/alerting/fallback/fallback-log-store';
import { addSilence, findSilences } from '@/server/alerting/silences/silence-store';
import { silenceOf } from '../../common/alerting/engine/fleet';
import { AlertRig } from './alert-rig';

const DISKS = 'linux.disks is critical on db-1';

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose](), 60_000);
beforeEach(async () => {
  await rig.reset();
  await rig.addNodes('db-1', 'db-2');
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.look();
});

test('a problem and its resolution each notify once', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.pass(60_000);
  expect(rig.receiver.titles).toEqual([`problem: ${DISKS}`]);
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.pass(60_000);
  await rig.pass(60_000);
  const recovery = 'recovery: linux.disks is OK again on db-1';
  expect(rig.receiver.titles).toEqual([`problem: ${DISKS}`, recovery]);
});

test('a new leader restores the notification log and sends no duplicates', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.restart();
  await rig.pass(60_000);
  expect(rig.receiver.titles).toEqual([`problem: ${DISKS}`]);
  await rig.restart();
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.pass(60_000);
  expect(rig.receiver.messages.map(({ kind }) => kind)).toEqual(['problem', 'recovery']);
});

test('a second incident with the same cause gets reminders like the first', async () => {
  for (const node of ['db-1', 'db-2']) {
    await rig.check(node, 'linux.disks', 'critical');
    await rig.look();
    await rig.pass(5 * 3_600_000);
    await rig.check(node, 'linux.disks', 'ok');
    await rig.pass(60_000);
    await rig.pass(3_600_000);
  }
  const kinds = rig.receiver.messages.map(({ kind }) => kind);
  expect(kinds).toEqual([1, 2].flatMap(() => ['problem', 'reminder', 'recovery']));
});

test('nodes are not marked down because of a server outage or while reconnecting', async () => {
  rig.clock.freeze(3_600_000);
  await rig.restart();
  await rig.look();
  rig.clock.freeze(RECONNECT_MS_MAX + 20_000);
  await rig.report('db-1');
  await rig.look();
  expect(rig.receiver.titles).toEqual([]);
  rig.clock.freeze(15_000);
  await rig.look();
  expect(rig.receiver.titles).toEqual(['problem: db-2 is down']);
});

test.each([
  ['alive', 0],
  ['dead', 1],
])(
  'after a server outage, a node that its peers report as %s has %i alerts at first',
  async (peerState, count) => {
    rig.clock.freeze(3_600_000);
    await rig.restart();
    await rig.look();
    rig.clock.freeze(RECONNECT_MS_MAX + 20_000);
    await rig.report('db-1');
    const { node, alertMember } = rig.database.prisma;
    await node.update({
      where: { id: 'db-2' },
      data: { peerState, peerConfirmedAt: new Date(rig.clock.wallMs()) },
    });
    await rig.look();
    expect(await alertMember.count()).toBe(count);
    rig.clock.freeze(15_000);
    await rig.look();
    expect(await alertMember.count()).toBe(1);
  },
);

test('removing a node closes its notified alerts', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.database.prisma.node.delete({ where: { id: 'db-1' } });
  await rig.pass(60_000);
  expect(rig.receiver.messages.map(({ kind }) => kind)).toEqual(['problem', 'closed']);
});

test('a node removed while down causes no check notifications or reminders', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  // Runs the two-second poll without any triggering event.
  const look = async (durationMs: number) => {
    rig.clock.freeze(durationMs);
    await rig.report('db-2');
    await rig.desk.evaluate({ nodeIds: new Set(), isOutside: false, isSettings: false });
    await rig.send();
  };
  await look(RECONNECT_MS_MAX + 60_000);
  await rig.check('db-1', 'linux.memory', 'critical');
  await look(2_000);
  expect(rig.receiver.titles).toEqual([`problem: ${DISKS}`, 'problem: db-1 is down']);
  await rig.database.prisma.node.delete({ where: { id: 'db-1' } });
  for (let hours = 0; hours < 6; hours += 1) await look(3_600_000);
  const kinds = rig.receiver.messages.slice(2).map(({ kind }) => kind);
  expect(new Set(kinds)).toEqual(new Set(['closed']));
});

test('a channel that was disabled receives resolutions for its earlier notifications', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  const turn = (isOn: boolean) => rig.database.prisma.alertChannel.updateMany({ data: { isOn } });
  await turn(false);
  await rig.pass(60_000);
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.check('db-2', 'linux.disks', 'critical');
  for (let minutes = 0; minutes < 10; minutes += 1) await rig.pass(60_000);
  await rig.check('db-2', 'linux.disks', 'ok');
  await rig.pass(3_600_000);
  await rig.restart();
  expect(rig.receiver.messages).toHaveLength(1);
  await turn(true);
  await rig.pass(60_000);
  await rig.pass(60_000);
  expect(rig.receiver.titles.slice(1)).toEqual(['recovery: linux.disks is OK again on db-1']);
});

test('an incident uses the current node name', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  await rig.database.prisma.node.update({ where: { id: 'db-1' }, data: { name: 'main-db' } });
  await rig.pass(60_000);
  const incident = await rig.database.prisma.alertIncident.findFirstOrThrow();
  expect(incident.title).toBe('linux.disks is critical on main-db');
});

test('a silence ended during fallback alerting is ended, unless it also covers other nodes', async () => {
  const startsMs = rig.clock.wallMs();
  for (const nodeIds of [['db-1'], ['db-1', 'db-2'], []]) {
    const id = `of ${nodeIds.length}`;
    const matcher = alertMatcher.parse({ nodeIds });
    const silence = silenceOf({ id, matcher, startsMs, endsWhenWell: true });
    await addSilence(rig.database, { ...silence, createdById: '', formerly: [] }, null);
  }
  const told = { ...NOTHING_SAVED, endedSilenceIds: ['of 0', 'of 1', 'of 2'] };
  await saveFallbackLog(rig.database, { nodeId: 'db-1', told, atMs: startsMs });
  await rig.restart();
  const left = await findSilences(rig.database, startsMs);
  expect(left.map(({ id }) => id).sort()).toEqual(['of 0', 'of 2']);
});

test('without a matching route, alerts are visible but no notification is sent', async () => {
  await rig.database.query(
    `UPDATE "AlertRoute" SET route = jsonb_set(route, '{matcher,checks}', '["redis.*"]')`,
  );
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.pass(60_000);
  expect(rig.receiver.messages).toEqual([]);
  const { rows } = await rig.database.query(
    'SELECT title, standing, hold FROM "AlertIncident" WHERE "closedAt" IS NULL',
  );
  expect(rows).toEqual([{ title: DISKS, standing: 'needs-you', hold: { by: 'no-route' } }]);
});

test('a notification lists recent changes, but not a new owner', async () => {
  const at = new Date(rig.clock.wallMs());
  await rig.database.prisma.timelineEntry.create({
    data: { at, kind: 'node-edited', nodeId: 'db-1', actor: 'Ada', text: 'groups are now db' },
  });
  await rig.database.prisma.timelineEntry.create({
    data: {
      at,
      kind: 'node-edited',
      nodeId: 'db-1',
      actor: 'Ada',
      text: 'owner is now “Shop”',
      subject: 'owner',
    },
  });
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.pass(60_000);
  const [message] = rig.receiver.messages;
  expect(message?.incidents[0]?.related).toEqual(['Edited db-1: groups are now db (by Ada)']);
});
