import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, test } from 'vitest';
import { timeLimit } from '@/agent/collectors/network/time-limit';

describe('a time limit', () => {
  test('survives garbage collection', async () => {
    setFlagsFromString('--expose-gc');
    const collectGarbage: () => void = runInNewContext('gc');
    const run = new AbortController();
    const limits = Array.from({ length: 50 }, () => timeLimit(run.signal, 300));
    const ends = limits.map((limit) => once(limit, 'abort'));
    for (let count = 0; count < 10; count += 1) {
      collectGarbage();
      await delay(10);
    }
    expect(await Promise.all(ends)).toHaveLength(50);
  });

  test('triggers no leak warning with many listeners', async () => {
    const warnings: Error[] = [];
    const note = (warning: Error) => warnings.push(warning);
    process.on('warning', note);
    const run = new AbortController();
    for (let count = 0; count < 60; count += 1) {
      const limit = timeLimit(run.signal, 10);
      for (let index = 0; index < 60; index += 1) {
        limit.addEventListener('abort', () => undefined, { once: true });
      }
    }
    await delay(30);
    process.off('warning', note);
    expect(warnings).toEqual([]);
  });

  test('aborts early with the run, even if the run is already aborted', async () => {
    const run = new AbortController();
    const limit = timeLimit(run.signal, 60_000);
    expect(limit.aborted).toBe(false);
    run.abort();
    expect(limit.aborted).toBe(true);
    expect(timeLimit(run.signal, 60_000).aborted).toBe(true);
  });
});
