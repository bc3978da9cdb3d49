import { expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import { createHandshakeQueue, type HandshakeQueue } from '@/server/ingest/handshake-queue';
import { FakeClock } from '../../support/fake-clock';

/** @returns `undefined` if admitted, or else the retry delay in milliseconds */
function ask(queue: HandshakeQueue): number | undefined {
  try {
    queue.enter();
    return undefined;
  } catch (error) {
    if (!AppError.is(error) || error.code !== 'BUSY') throw error;
    return error.retryAfterMs;
  }
}

test('fifty handshakes are admitted at once, and the rest are staggered', () => {
  const queue = createHandshakeQueue(new FakeClock());
  const waits = Array.from({ length: 2_000 }, () => ask(queue));
  expect(waits.filter((wait) => wait === undefined)).toHaveLength(50);
  const told = waits.filter((wait) => wait !== undefined);
  for (const second of [0, 1, 2, 3, 4, 5, 6, 7, 8]) {
    const share = told.filter((wait) => Math.ceil(wait / 1_000) === second + 1);
    expect(share).toHaveLength(200);
  }
});

test('agents that honour the retry delay are admitted, 2,000 in 10 s at 200 per second', async () => {
  const clock = new FakeClock();
  const queue = createHandshakeQueue(clock);
  const perSecond = new Map<number, number>();
  let again = 0;
  function come(): void {
    const wait = ask(queue);
    if (wait !== undefined) {
      again += 1;
      clock.after(wait, come);
      return;
    }
    const second = Math.floor(clock.nowMs() / 1_000);
    perSecond.set(second, (perSecond.get(second) ?? 0) + 1);
  }
  for (let agent = 0; agent < 2_000; agent++) come();
  await clock.advance(10_000);
  const counts = [...perSecond.values()];
  expect(counts.reduce((sum, count) => sum + count, 0)).toBe(2_000);
  expect(Math.max(...counts)).toBeLessThanOrEqual(250);
  expect(again).toBe(1_950);
});

test('an idle hour does not increase the burst size', async () => {
  const clock = new FakeClock();
  const queue = createHandshakeQueue(clock);
  await clock.advance(3_600_000);
  const waits = Array.from({ length: 300 }, () => ask(queue));
  expect(waits.filter((wait) => wait === undefined)).toHaveLength(50);
});

test('a lagging database pauses admission, and 400 agents are asked to retry within ten seconds', async () => {
  const clock = new FakeClock();
  let waiting = 51;
  const queue = createHandshakeQueue(clock, () => waiting);
  const waits = Array.from({ length: 400 }, () => ask(queue) ?? 0);
  expect(Math.min(...waits)).toBeGreaterThan(0);
  expect(Math.max(...waits)).toBe(10_000);
  waiting = 50;
  await clock.advance(10_000);
  expect(ask(queue)).toBeUndefined();
});

test('a commit backlog also pauses admission', () => {
  let isBehind = true;
  const queue = createHandshakeQueue(
    new FakeClock(),
    () => 0,
    () => isBehind,
  );
  expect(ask(queue)).toBeGreaterThan(0);
  isBehind = false;
  expect(ask(queue)).toBeUndefined();
});
