import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { requestAck } from '@/server/alerting/incidents/ack-store';
import { FakeClock } from '../../support/fake-clock';
import { PUSHOVER_URL, startPushover } from '../../support/pushover';
import { AlertRig } from './alert-rig';

const MINUTE = 60_000;

let phone: Awaited<ReturnType<typeof startPushover>>;
let rig: AlertRig;
beforeAll(async () => {
  phone = await startPushover();
  rig = await AlertRig.start(createChannelSender({ clock: new FakeClock(), fetch: phone.fetch }));
});
afterAll(async () => {
  await rig[Symbol.asyncDispose]();
  await phone[Symbol.asyncDispose]();
});
beforeEach(async () => {
  await rig.reset();
  phone.reset();
  await rig.addNodes('db-1', 'db-2');
  await rig.addChannel('phone', PUSHOVER_URL);
  await rig.route('phone');
  await rig.look();
});

const ack = () => ({
  by: 'ada',
  atMs: rig.clock.wallMs(),
  comment: '',
  untilMs: null,
  isSticky: true,
});
const priorities = () => phone.messages.map(({ priority }) => priority);

async function set(node: string, check: string, state: 'ok' | 'warning' | 'critical' | 'unknown') {
  await rig.check(node, check, state);
  await rig.look();
  await rig.pass(6 * MINUTE);
}

test.each([
  ['a recovery', 'ok', 0],
  ['a drop to warning', 'warning', 0],
  ['lost results', 'unknown', 1],
] as const)('after %s, %s leaves %i ringing', async (_, state, ringing) => {
  await set('db-1', 'linux.disks', 'critical');
  expect(phone.ringing()).toHaveLength(1);
  await set('db-1', 'linux.disks', state);
  expect(phone.ringing()).toHaveLength(ringing);
  expect(priorities()).toEqual([2, 0]);
  await set('db-1', 'linux.disks', 'ok');
  expect(phone.ringing()).toEqual([]);
});

test('an acknowledgement stops the ringing quietly, and its end starts it again', async () => {
  await set('db-1', 'linux.disks', 'critical');
  await rig.restart();
  await requestAck(rig.database, '1', ack());
  await rig.look();
  expect(phone.ringing()).toEqual([]);
  expect(phone.messages.at(-1)).toMatchObject({
    priority: -1,
    message: expect.stringContaining('acknowledged by ada'),
  });
  await requestAck(rig.database, '1', null);
  await rig.look();
  expect(phone.ringing()).toHaveLength(1);
});

test('a failure after an acknowledgement rings', async () => {
  await set('db-1', 'linux.disks', 'critical');
  await requestAck(rig.database, '1', ack());
  await rig.look();
  await set('db-2', 'linux.disks', 'critical');
  expect(phone.ringing()).toHaveLength(1);
});

test('an alert keeps ringing when another of its notification recovers', async () => {
  await rig.check('db-1', 'app.one', 'critical');
  await rig.check('db-1', 'app.two', 'critical');
  await rig.look();
  await set('db-1', 'app.one', 'ok');
  expect(phone.ringing().map(({ title }) => title)).toEqual([expect.stringContaining('app.two')]);
});

test('an alert keeps ringing while one of its nodes fails', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await set('db-2', 'linux.disks', 'critical');
  await set('db-1', 'linux.disks', 'ok');
  expect(priorities()).toEqual([2, 0]);
  expect(phone.ringing()).toHaveLength(1);
});

test('a warning does not ring until it becomes critical', async () => {
  await set('db-1', 'linux.disks', 'warning');
  await set('db-1', 'linux.disks', 'critical');
  expect(priorities()).toEqual([0, 2]);
});

test('a storm rings five times, and all stop after an outage of Pushover', async () => {
  const checks = Array.from({ length: 12 }, (_, at) => `app.part-${at}`);
  for (const check of checks) await rig.check('db-1', check, 'critical');
  await rig.look();
  expect(priorities()).toEqual([1, 2, 2, 2, 2, 2]);
  phone.isDown = true;
  for (const check of checks) await rig.check('db-1', check, 'ok');
  await rig.pass(10 * MINUTE);
  phone.isDown = false;
  await rig.pass(16 * MINUTE);
  expect(phone.ringing()).toEqual([]);
});

test.each([
  ['recovers', ['ok'], [2, -2], 0],
  ['drops to warning', ['warning'], [2, -2], 0],
  ['loses its results, then recovers', ['unknown', 'ok'], [2, 0, -2], 0],
  ['recovers in two steps', ['warning', 'ok'], [2, -2, -2], 0],
  ['recovers and fails again', ['ok', 'critical'], [2, -2, 2], 1],
] as const)(
  'without resolved notifications, an alert that %s stops ringing silently',
  async (_, states, sent, ringing) => {
    await rig.addChannel('muted', PUSHOVER_URL, false);
    await rig.route('muted');
    await rig.restart();
    for (const state of ['critical', ...states] as const) await set('db-1', 'linux.disks', state);
    expect([priorities(), phone.ringing().length]).toEqual([sent, ringing]);
  },
);
