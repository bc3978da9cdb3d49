/** Wide enough for a loaded machine, and still short of an operation that hangs. */
const HANG_FACTOR = 6;

/**
 * The limit for a measured duration. `npm run bench -- time-limits` and `npm run lab` enforce the
 * target itself. Tests share the CPU with one another, so they only detect a hang.
 */
export function timeLimit(target: number): number {
  return process.env.OPSBRO_TEST_TIMING === '1' ? target : target * HANG_FACTOR;
}
