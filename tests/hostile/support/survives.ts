import { expect } from 'vitest';
import { timeLimit } from '../../support/time-limit';
import type { Victim } from './open-victim';

const MIB = 1024 * 1024;
const GROWTH_BYTES_MAX = 20 * MIB;
const PAUSE_MS = 20;
/**
 * Maximum client latency during an attack. A blocked server far exceeds it; load from other tests
 * does not.
 */
const WAIT_MS_MAX = timeLimit(2_000);

/**
 * Runs an attack alongside a legitimate client. Asserts that the server survives without unhandled
 * errors or state changes, releases its memory and serves the client.
 */
export async function survives(victim: Victim, attack: () => Promise<void>): Promise<void> {
  await attack(); // What is allocated once, and never again, is no leak.
  const before = await victim.look();
  const good = goodClient(victim);
  await attack();
  const { longestMs, failures } = await good.stop();
  const after = await victim.look();
  const growthBytes = after.rssBytes - before.rssBytes;
  expect(after.unhandled, 'nothing is left unhandled').toBe(0);
  expect(after.state, 'nothing is changed').toBe(before.state);
  expect(failures, 'who means well is served').toEqual([]);
  expect(growthBytes / MIB, 'memory is given back, MiB').toBeLessThan(GROWTH_BYTES_MAX / MIB);
  expect(longestMs, 'who means well does not wait, ms').toBeLessThan(WAIT_MS_MAX);
}

function goodClient({ url, token }: Victim) {
  const tookMs: number[] = [];
  const failures: string[] = [];
  let isOver = false;
  const headers = { authorization: `Bearer ${token}` };

  async function ask(): Promise<void> {
    const startMs = performance.now();
    const response = await fetch(`${url}/api/trpc/nodes.overview`, { headers });
    const text = await response.text();
    tookMs.push(performance.now() - startMs);
    if (!response.ok || !text.includes('canary-1')) failures.push(`${response.status} ${text}`);
  }

  const asking = (async () => {
    while (!isOver) {
      await ask().catch((error: unknown) => failures.push(String(error)));
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  })();
  return {
    async stop() {
      isOver = true;
      await asking;
      return { longestMs: Math.max(...tookMs), failures };
    },
  };
}
