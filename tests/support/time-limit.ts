/** Wide enough for a loaded machine, and still short of an operation that hangs. */
const HANG_FACTOR = 6;

/**
 * The limit for a measured duration. `npm run bench -- time-limits` and `npm run lab` enforce the
 * target itself. Tests share the CPU with one another, so they only detect a hang.
 */
export function timeLimit(target: number): number {
  return process.env.OPSBRO_TEST_TIMING === '1' ? target : target * HANG_FACTOR;
}

/**
 * The target for a duration measured in the quick suite. Only `npm run bench -- time-limits`
 * enforces it, so that `npm test` does not depend on the machine's load.
 */
export function benchmarkTarget(
  measuredMs: number,
  targetMs: number,
  what = 'The operation',
): void {
  if (process.env.OPSBRO_TEST_TIMING !== '1' || measuredMs < targetMs) return;
  throw new Error(`${what} took ${measuredMs} ms; the target is ${targetMs} ms.`);
}
