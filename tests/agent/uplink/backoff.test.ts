import { expect, test } from 'vitest';
import { Backoff } from '@/agent/uplink/backoff';
import { type Random, seededRandom } from '@/common/base/random';

const always = (value: number): Random => ({ next: () => value });
const delays = (backoff: Backoff, count: number, refused: boolean) =>
  Array.from({ length: count }, () => backoff.nextDelayMs(refused, 0));

test('the first retry comes within half a second, each later one within the time waited so far', () => {
  expect(delays(new Backoff(always(1)), 10, false)).toEqual([
    500, 1_000, 1_500, 3_000, 6_000, 12_000, 24_000, 48_000, 60_000, 60_000,
  ]);
});

test.each([5_000, 12_000, 45_000])(
  'after an outage of %i ms no agent stays offline twice as long',
  (outageMs) => {
    for (let seed = 1; seed <= 1_000; seed += 1) {
      const backoff = new Backoff(seededRandom(seed));
      let backMs = 0;
      while (backMs < outageMs) backMs += backoff.nextDelayMs(false, 0);
      expect(backMs).toBeLessThan(2 * outageMs);
    }
  },
);

test('jitter spreads a fleet over the whole delay', () => {
  const fleet = Array.from({ length: 1_000 }, (_, index) => new Backoff(seededRandom(index + 1)));
  for (const backoff of fleet) delays(backoff, 30, false);
  const next = fleet.map((backoff) => backoff.nextDelayMs(false, 0));
  const perTenth = Array.from(
    { length: 10 },
    (_, tenth) => next.filter((delayMs) => Math.floor(delayMs / 6_000) === tenth).length,
  );
  for (const count of perTenth) expect(count).toBeGreaterThan(50);
});

test('a rejected agent retries soon, then every 5 to 15 s', () => {
  const waits = delays(new Backoff(seededRandom(3)), 50, true);
  expect(waits.slice(0, 4)).toEqual([500, 1_000, 2_000, 4_000]);
  for (const delayMs of waits.slice(4)) {
    expect(delayMs).toBeGreaterThanOrEqual(5_000);
    expect(delayMs).toBeLessThanOrEqual(15_000);
  }
});

test('connected time reduces the backoff by the same amount, protecting a flapping server', () => {
  const backoff = new Backoff(always(1));
  delays(backoff, 6, false);
  expect(backoff.nextDelayMs(false, 10_000)).toBe(14_000);
  expect(backoff.nextDelayMs(false, 28_000)).toBe(500);
});

test("a server's retry delay is honoured, with jitter", () => {
  const backoff = new Backoff(always(1));
  delays(backoff, 6, false);
  expect(backoff.nextDelayMs(false, 0, 4_000)).toBe(4_250);
  expect(new Backoff(always(0)).nextDelayMs(false, 0, 4_000)).toBe(4_000);
});
