import { expect, test } from 'vitest';
import { LAN } from '@/agent/cluster/gossip/config';
import { Suspicion } from '@/agent/cluster/gossip/suspicion';
import { FakeClock } from '../../../support/fake-clock';
import { accusedNews } from './support/test-broadcasts';

/** The suspicion timeout in milliseconds, given the suspecting members. */
function timeoutMs(presentCount: number, reporters: readonly string[], config = LAN): number {
  const suspicion = new Suspicion(new FakeClock(), config, presentCount);
  for (const reporter of reporters) {
    const [name = '', failure] = reporter.split(' ');
    suspicion.add(accusedNews(name, 'z', failure === 'refused' ? 'refused' : 'no-answer'));
  }
  return suspicion.dueMs;
}

test('the timeout with one suspicion is six times that with four', () => {
  expect(timeoutMs(50, ['a'])).toBeCloseTo(6 * timeoutMs(50, ['a', 'b', 'c', 'd']), 6);
});

test('each confirmation shortens the timeout, the first most; a fifth suspicion has no effect', () => {
  const times = ['a', 'b', 'c', 'd', 'e'].map((_, index, all) =>
    timeoutMs(50, all.slice(0, index + 1)),
  );
  const steps = times.slice(1).map((time, index) => (times[index] ?? 0) - time);
  expect(steps[0]).toBeGreaterThan(steps[1] ?? 0);
  expect(steps[1]).toBeGreaterThan(steps[2] ?? 0);
  expect(steps[3]).toBe(0);
});

test('the minimum timeout is two intervals up to ten members, then grows logarithmically', () => {
  const four = ['a', 'b', 'c', 'd'];
  expect([5, 10, 100, 1_000].map((count) => timeoutMs(count, four))).toEqual([
    2_000, 2_000, 4_000, 6_000,
  ]);
});

test('with two members, one suspicion gives the minimum timeout', () => {
  expect(timeoutMs(2, ['a'])).toBe(2_000);
  expect(timeoutMs(3, ['a'])).toBe(12_000);
  expect(timeoutMs(3, ['a', 'b'])).toBe(2_000);
});

test('the timeout is halved if all probes are refused, but not for a single refusal', () => {
  const refused = ['a refused', 'b refused', 'c refused', 'd refused'];
  expect(timeoutMs(10, refused)).toBe(1_000);
  expect(timeoutMs(10, [...refused.slice(1), 'e'])).toBe(2_000);
  expect(timeoutMs(10, ['a refused'])).toBe(12_000);
});

test('without expected confirmations the timeout is always the minimum, as in SWIM', () => {
  expect(timeoutMs(10, ['a'], { ...LAN, confirmationsExpected: 0 })).toBe(2_000);
});

test('the current timeout is measured from the first suspicion', async () => {
  const clock = new FakeClock();
  const suspicion = new Suspicion(clock, LAN, 3);
  const judged: number[] = [];
  const arm = (delayMs: number) => clock.after(delayMs, () => judged.push(clock.nowMs()));
  suspicion.add(accusedNews('a', 'z'));
  suspicion.await(arm);
  await clock.advance(1_500);
  suspicion.add(accusedNews('b', 'z'));
  suspicion.await(arm);
  await clock.advance(60_000);
  expect(judged).toEqual([2_000]);
});
