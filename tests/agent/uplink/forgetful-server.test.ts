import { afterEach, beforeEach, expect, test } from 'vitest';
import { standingOf } from '../../server/monitoring/reported';
import { UplinkRig } from './uplink-rig';

let rig: UplinkRig;
beforeEach(async () => {
  rig = await UplinkRig.start();
});
afterEach(() => rig.end());

/** A connected agent and its count of resync requests. */
async function listening() {
  const uplink = rig.run();
  const asked = { times: 0 };
  uplink.onResyncRequired(() => {
    asked.times += 1;
  });
  await rig.connected(uplink);
  return { uplink, asked };
}

async function reconnect(uplink: Awaited<ReturnType<typeof listening>>['uplink']): Promise<void> {
  const sessions = rig.server.sessions.length;
  rig.server.cut();
  await rig.untilInTime('it is back', () => rig.server.sessions.length > sessions);
  await rig.connected(uplink);
}

test('a server restored from a backup gets a full resync', async () => {
  const { uplink, asked } = await listening();
  for (const value of [1, 2, 3]) await rig.report(uplink, value);
  await rig.until('they are there', () => rig.server.samples.length === 3);
  await reconnect(uplink);
  expect(asked.times).toBe(0);
  rig.server.reports.splice(1);
  await reconnect(uplink);
  expect(asked.times).toBe(1);
  await rig.stop(uplink);
});

test('a server on the previous protocol gets no unsupported data until it is upgraded', async () => {
  rig.server.protocol = 2;
  const { uplink, asked } = await listening();
  uplink.sink.add('checks', standingOf('a.b'));
  await rig.report(uplink, 1);
  await rig.until('it is there', () => rig.server.samples.length === 1);
  expect(rig.server.reports.flatMap(({ checks }) => checks)).toEqual([]);
  rig.server.protocol = 3;
  await reconnect(uplink);
  expect(asked.times).toBe(1);
  uplink.sink.add('checks', standingOf('a.b'));
  await rig.report(uplink, 2);
  await rig.until('it is there', () => rig.server.samples.length === 2);
  expect(rig.server.reports.flatMap(({ checks }) => checks)).toMatchObject([{ check: 'a.b' }]);
  await rig.stop(uplink);
});

test.each([
  [14, 'agent-started'],
  [15, 'host-rebooted'],
])('a server with protocol %i gets a reboot as %s', async (protocol, kind) => {
  rig.server.protocol = protocol;
  const { uplink } = await listening();
  uplink.sink.event({ kind: 'host-rebooted', atMs: Date.now(), text: 'rebooted' });
  await rig.report(uplink, 1);
  await rig.until('it is there', () => rig.server.samples.length === 1);
  expect(rig.server.reports.flatMap(({ events }) => events)).toMatchObject([{ kind }]);
  await rig.stop(uplink);
});
