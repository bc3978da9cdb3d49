import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import { NotifierReturn } from '@/server/alerting/fallback/notifier-return';
import { AlertRig } from '../alert-rig';

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose](), 60_000);
beforeEach(async () => {
  await rig.reset();
  await rig.addNodes('web-1', 'web-2');
  await rig.database.query('UPDATE "Node" SET "mayRelay" = TRUE');
});

const startAfter = (awayMs: number) => {
  rig.clock.freeze(awayMs);
  return new NotifierReturn(rig.database, rig.clock);
};

test('a brief restart does not wait for fallback notifiers', async () => {
  expect(await startAfter(4_000).isOver()).toBe(true);
});

test('after an outage, the server first waits for all fallback notifiers', async () => {
  const notifiers = startAfter(100_000);
  expect(await notifiers.isOver()).toBe(false);
  rig.clock.freeze(2_000);
  await rig.report('web-1');
  expect([await notifiers.isOver(), await notifiers.isOver()]).toEqual([false, false]);
  rig.clock.freeze(2_000);
  await rig.report('web-2');
  expect(await notifiers.isOver()).toBe(false);
  rig.clock.freeze(4_000);
  expect(await notifiers.isOver()).toBe(true);
});

test('the wait for a missing notifier is bounded, and skipped if it was already offline', async () => {
  rig.clock.freeze(100_000);
  await rig.report('web-1');
  const notifiers = startAfter(100_000);
  expect(await notifiers.isOver()).toBe(false);
  rig.clock.freeze(RETURN_MS_MAX);
  expect(await notifiers.isOver()).toBe(true);

  const others = startAfter(100_000);
  expect(await others.isOver()).toBe(false);
  await rig.report('web-1');
  expect(await others.isOver()).toBe(false);
  rig.clock.freeze(4_000);
  expect(await others.isOver()).toBe(true);
});

test('after a suspension, it also waits if one notifier has already reported', async () => {
  const suspendedMs = rig.clock.wallMs();
  rig.clock.freeze(100_000);
  const notifiers = new NotifierReturn(rig.database, rig.clock, suspendedMs);
  await rig.report('web-1');
  rig.clock.freeze(2_000);
  expect(await notifiers.isOver()).toBe(false);
  await rig.report('web-2');
  expect(await notifiers.isOver()).toBe(false);
  rig.clock.freeze(4_000);
  expect(await notifiers.isOver()).toBe(true);
});
