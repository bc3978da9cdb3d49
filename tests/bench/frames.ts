import type { Page } from 'playwright-core';

/** Frame statistics for a measurement period. */
export interface Frames {
  readonly 'frames/s': number;
  /** 95th percentile of the frame time; 17 ms is 60 frames per second. */
  readonly 'p95 ms': number;
  readonly 'longest ms': number;
  /** Share of time in which the page was blocked by tasks over 50 ms. */
  readonly 'blocked %': number;
}

const ACT_EVERY_MS = 16;

/**
 * Counts the frames that a page draws.
 * @param act a repeated user action; receives the progress from 0 to 1
 */
export async function measureFrames(
  page: Page,
  seconds: number,
  act?: (share: number) => Promise<void>,
): Promise<Frames> {
  const counted = page.evaluate(countFrames, seconds * 1_000);
  const startedMs = performance.now();
  for (let share = 0; act !== undefined && share < 1;) {
    await act(share);
    await new Promise((resolve) => setTimeout(resolve, ACT_EVERY_MS));
    share = (performance.now() - startedMs) / (seconds * 1_000);
  }
  const { took, blockedMs } = await counted;
  took.sort((a, b) => a - b);
  const totalMs = took.reduce((sum, ms) => sum + ms, 0);
  return {
    'frames/s': Number(((took.length / totalMs) * 1_000).toFixed(1)),
    'p95 ms': Math.round(took[Math.floor(took.length * 0.95)] ?? 0),
    'longest ms': Math.round(took.at(-1) ?? 0),
    'blocked %': Number(((blockedMs / totalMs) * 100).toFixed(1)),
  };
}

/** Runs in the page, so it cannot reference this module. */
async function countFrames(lastsMs: number): Promise<{ took: number[]; blockedMs: number }> {
  const took: number[] = [];
  let blockedMs = 0;
  const observer = new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) blockedMs += duration;
  });
  observer.observe({ type: 'longtask' });
  const startedMs = await new Promise<number>(requestAnimationFrame);
  for (let beforeMs = startedMs; beforeMs - startedMs < lastsMs;) {
    const atMs = await new Promise<number>(requestAnimationFrame);
    took.push(atMs - beforeMs);
    beforeMs = atMs;
  }
  observer.disconnect();
  return { took, blockedMs };
}
