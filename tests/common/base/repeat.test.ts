import { expect, test } from 'vitest';
import { repeat } from '@/common/base/repeat';
import { FakeClock } from '../../support/fake-clock';

test('a task repeats after each delay, even on failure, until stopped', async () => {
  const clock = new FakeClock();
  const done: number[] = [];
  const errors: unknown[] = [];
  const work = async () => {
    done.push(clock.nowMs());
    if (done.length === 1) throw new Error('the first one');
  };
  const stop = repeat(work, { clock, pauseMs: 1_000, onError: (error) => errors.push(error) });
  expect(done).toEqual([]);
  await clock.advance(3_500);
  expect(done).toHaveLength(3);
  expect(errors).toEqual([new Error('the first one')]);
  await stop();
  await clock.advance(5_000);
  expect(done).toHaveLength(3);
});

test('the next run and the stop both wait for the run in progress', async () => {
  const clock = new FakeClock();
  let finish: () => void = () => undefined;
  let begun = 0;
  const work = () => {
    begun += 1;
    return new Promise<void>((resolve) => {
      finish = resolve;
    });
  };
  const stop = repeat(work, { clock, pauseMs: 1_000, onError: () => undefined });
  await clock.advance(10_000);
  expect(begun).toBe(1);
  let isStopped = false;
  const stopped = stop().then(() => {
    isStopped = true;
  });
  await clock.advance(1_000);
  expect(isStopped).toBe(false);
  finish();
  await stopped;
  expect(begun).toBe(1);
});
