import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { createFirstSessionQueue } from '@/server/ingest/first-session-queue';

test('four first sessions open at once, eight wait, and a failed one frees its place', async () => {
  const queue = createFirstSessionQueue();
  const database = Promise.withResolvers<void>();
  let started = 0;
  const open = () =>
    queue.run(() => {
      started += 1;
      return database.promise;
    });
  const opening = Array.from({ length: 11 }, open);
  expect(queue.isFull()).toBe(false);
  opening.push(open());
  await turn();
  expect([started, queue.isFull()]).toEqual([4, true]);
  database.reject(new Error('unknown node'));
  await Promise.allSettled(opening);
  expect([started, queue.isFull()]).toEqual([12, false]);
});
