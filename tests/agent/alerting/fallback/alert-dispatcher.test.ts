import { expect, test } from 'vitest';
import type { AlertMessage } from '@/common/alerting/alert-message';
import { channelTerms } from '@/common/alerting/alert-route';
import { seededRandom } from '@/common/base/random';
import { AlertDispatcher } from '@/common/node/delivery/alert-dispatcher';
import type { DeliveryOutcome } from '@/common/node/delivery/delivery-outcome';
import { NOTHING_SAVED, savedAlerts } from '@/common/protocol/saved-alerts';
import { checkOf, routeOf, settingsOf } from '../../../common/alerting/engine/fleet';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';

const FAILED: DeliveryOutcome = { is: 'failed', response: 'HTTP 500' };
const DELIVERED: DeliveryOutcome = { is: 'delivered', response: '' };

/** An agent's dispatcher whose channels all respond with `outcome`. */
function dispatcherOf(hourlyMax: number, channelIds = ['ops']) {
  const clock = new FakeClock();
  const byChannel = <Value>(value: Value) =>
    Object.fromEntries(channelIds.map((id) => [id, value]));
  const settings = {
    ...settingsOf({
      routes: [routeOf({ gatherMs: 0, steps: [{ afterMs: 0, channelIds }] })],
      channels: byChannel(channelTerms.parse({ hourlyMax })),
    }),
    places: byChannel({ kind: 'webhook' as const, values: {} }),
  };
  const channel = { outcome: DELIVERED, attempts: 0, received: [] as AlertMessage[] };
  const dispatcher = new AlertDispatcher(
    {
      clock,
      random: seededRandom(1),
      log: new QuietLog(),
      notes: () => [],
      onNotified: () => undefined,
      async courier({ id }, message) {
        channel.attempts += 1;
        if (channel.outcome.is === 'delivered') channel.received.push(message);
        // The channels are retried at different times.
        return id === 'ops' ? channel.outcome : { ...channel.outcome, retryAfterMs: 20_000 };
      },
    },
    settings,
    NOTHING_SAVED,
  );
  const checks: string[] = [];
  /** Evaluates every five seconds, with any new failing checks. */
  async function pass(seconds: number, ...failing: string[]): Promise<void> {
    checks.push(...failing);
    for (let at = 0; at < seconds; at += 5) {
      const conditions = checks.map((check) => checkOf('db-1', check, 'warning'));
      dispatcher.evaluate(settings, { conditions, gone: [] });
      await dispatcher.stop();
      clock.freeze(5_000);
    }
  }
  return { dispatcher, channel, pass };
}

test('failed attempts do not use up the hourly limit, and a digest follows within five minutes', async () => {
  const { channel, pass } = dispatcherOf(1);
  channel.outcome = FAILED;
  await pass(10, 'app.first');
  channel.outcome = DELIVERED;
  await pass(15);
  expect(channel.received.map(({ notes }) => notes)).toEqual([
    [expect.stringContaining('digests')],
  ]);
  await pass(280, 'app.second');
  expect(channel.received).toHaveLength(1);
  await pass(20);
  expect(channel.received).toHaveLength(2);
});

test.each([
  ['at once', undefined, 15],
  ['after the delay that the service asked for', 200_000, 200],
])('a new alert makes a failing channel retry %s', async (_, retryAfterMs, seconds) => {
  const { channel, pass } = dispatcherOf(60);
  channel.outcome = { ...FAILED, ...(retryAfterMs && { retryAfterMs }) };
  await pass(5, 'app.first');
  while (channel.attempts < 6) await pass(5);
  await pass(30);
  channel.outcome = DELIVERED;
  await pass(5, 'app.second');
  await pass(seconds - 50);
  expect(channel.received).toEqual([]);
  await pass(Math.min(seconds, 25));
  expect(channel.received.map(({ incidents }) => incidents.length)).toEqual([2]);
});

test('the retry of one failing channel is no new alert for another', async () => {
  const { channel, pass } = dispatcherOf(60, ['ops', 'other']);
  channel.outcome = FAILED;
  await pass(1_000, 'app.first');
  expect(channel.attempts).toBe(12);
});

test('a rejected notification is marked as such for the server', async () => {
  const { dispatcher, channel, pass } = dispatcherOf(60);
  channel.outcome = { is: 'refused', response: 'HTTP 400' };
  await pass(60, 'app.first');
  expect(channel.attempts).toBe(1);
  expect(savedAlerts.parse(dispatcher.notificationLog).told).toMatchObject([
    { isUndelivered: true },
  ]);
});
