import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { grouped } from '@/common/base/grouped';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { requestAck } from '@/server/alerting/incidents/ack-store';
import type { PagerEvent } from '../../common/alerting/engine/pager-events';
import { FakeClock } from '../../support/fake-clock';
import { AlertReceiver } from './alert-receiver';
import { AlertRig } from './alert-rig';

const MINUTE = 60_000;

let events: AlertReceiver;
let rig: AlertRig;
beforeAll(async () => {
  events = await AlertReceiver.start();
  const led = (_: string, init: RequestInit) => fetch(events.url, init);
  rig = await AlertRig.start(createChannelSender({ clock: new FakeClock(), fetch: led }));
});
afterAll(async () => {
  await rig[Symbol.asyncDispose]();
  await events[Symbol.asyncDispose]();
});
beforeEach(async () => {
  await rig.reset();
  events.messages.length = 0;
  await rig.addNodes('db-1');
  await rig.addChannel('pager', 'pagerduty:///eb243592faa24ba2a5511afdf565c889');
  await rig.route('pager');
  await rig.look();
});

/** Incidents grouped by event action. */
function takeEvents(): Readonly<Record<string, readonly string[]>> {
  const sent = events.messages.splice(0) as unknown as PagerEvent[];
  const actions = grouped(sent, (one) => one.event_action);
  const keysOf = (own: readonly PagerEvent[]) => [...new Set(own.map((one) => one.dedup_key))];
  return Object.fromEntries([...actions].map(([action, own]) => [action, keysOf(own).sort()]));
}

test('all incidents resolved during a PagerDuty outage are resolved there afterwards', async () => {
  const checks = Array.from({ length: 120 }, (_, at) => `app.part-${at}`);
  for (const check of checks) await rig.check('db-1', check, 'critical');
  await rig.look();
  const { trigger = [] } = takeEvents();
  expect(trigger).toHaveLength(120);

  events.status = 503;
  for (const [at, check] of checks.entries()) {
    await rig.check('db-1', check, 'ok');
    if (at % 40 === 39) await rig.pass(MINUTE);
  }
  await rig.pass(10 * MINUTE);
  events.status = 200;
  await rig.pass(16 * MINUTE);
  expect(takeEvents()).toEqual({ resolve: trigger });
});

test('an acknowledgement is forwarded to PagerDuty once, even across failover', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  const ack = { by: 'ada', atMs: rig.clock.wallMs(), comment: '', untilMs: null, isSticky: true };
  const { trigger } = takeEvents();
  expect(trigger).toHaveLength(1);
  await requestAck(rig.database, '1', ack);
  await rig.look();
  expect(takeEvents()).toEqual({ acknowledge: trigger });
  await rig.restart();
  await rig.pass(10 * MINUTE);
  expect(takeEvents()).toEqual({});
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.pass(MINUTE);
  expect(takeEvents()).toEqual({ resolve: trigger });
});
