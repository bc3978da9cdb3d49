const RUNS = 40;

/** Milliseconds over forty runs, after one warm-up run. */
export interface Times {
  readonly 'p50 ms': number;
  readonly 'p95 ms': number;
}

export async function timed(work: () => Promise<unknown>): Promise<Times> {
  await work();
  const tookMs: number[] = [];
  for (let run = 0; run < RUNS; run += 1) {
    const startedMs = performance.now();
    await work();
    tookMs.push(performance.now() - startedMs);
  }
  tookMs.sort((a, b) => a - b);
  const at = (share: number) => Number((tookMs[Math.floor(share * (RUNS - 1))] ?? 0).toFixed(1));
  return { 'p50 ms': at(0.5), 'p95 ms': at(0.95) };
}
