import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { connectServer } from '@/agent/uplink/server-link';
import { AppError } from '@/common/base/errors';
import { NO_DESIRED_STATE } from '@/common/fleet/desired-state';
import { UplinkRig } from './uplink-rig';

let rig: UplinkRig;

beforeEach(async () => {
  rig = await UplinkRig.start();
});

afterEach(() => rig.end());

test('all pushed configuration uses one subscription, which ends with the connection', async () => {
  const uplink = rig.run();
  await rig.connected(uplink);
  rig.server.setDesired({ ...NO_DESIRED_STATE, revision: 3 });
  await rig.until('it is known', () => uplink.status().desiredRevision === 3);
  await rig.until('it listens to questions', () => rig.server.desk.has(''));
  expect(rig.server.subscriptions).toEqual(['orders']);
  await rig.stop(uplink);
  await rig.until('the server has let go of it', () => !rig.server.desk.has(''));
});

test('subscribing after disconnection opens no connection', async () => {
  let dials = 0;
  const dial = () => {
    dials += 1;
    return new Duplex({ read() {}, write() {} });
  };
  const link = connectServer('wss://server.example/agent', rig.clock, dial);
  await rig.until('it dials', () => dials === 1);
  link.close(new AppError('UNREACHABLE', 'cut'));
  await expect(link.opened).rejects.toThrow('cut');
  await turn();
  link.alerts(() => undefined);
  // A full second connection allows enough time.
  const uplink = rig.run();
  await rig.connected(uplink);
  await rig.stop(uplink);
  expect(dials).toBe(1);
});
