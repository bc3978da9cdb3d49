import { MINUTE_MS } from '@/common/base/duration';
import type { PassDeps } from '../planning/pass-deps';
import type { Step } from '../planning/step';
import type { Failure } from './stored-steps';

const FIRST_DELAY_MS = 10_000;
/** Writing a file or starting a service is cheap to repeat. */
const SHORT_DELAY_MAX_MS = MINUTE_MS;
const DELAY_MAX_MS = 10 * MINUTE_MS;
/** Each further attempt would stop the service again. */
const DISRUPTIVE_DELAY_MS = 24 * 60 * MINUTE_MS;

export type FailureKind = Partial<Pick<Failure, 'isRestored' | 'needsRecovery' | 'isDisruptive'>>;

/** Records that these held steps failed together, so that they back off and retry together. */
export function recordFailure(
  steps: readonly Step[],
  { isRestored = false, needsRecovery = false, isDisruptive = false }: FailureKind,
  { states, clock }: PassDeps,
): void {
  // A step that could not be inspected needs no backoff: its partners retry once it can be.
  const attempted = steps.filter(
    (step) => step.resolved && step.planned.length + step.owed.length > 0,
  );
  const count = 1 + Math.min(...attempted.map((step) => step.failure?.count ?? 0));
  const isCheap = steps.every((step) => step.startsService || !step.runsProgram);
  const delayMaxMs = isCheap && !isRestored ? SHORT_DELAY_MAX_MS : DELAY_MAX_MS;
  const doublings = needsRecovery && !isDisruptive ? 0 : count - 1;
  const growingMs = Math.min(delayMaxMs, FIRST_DELAY_MS * 2 ** doublings);
  const shared = {
    ...{ count, isRestored, needsRecovery, isDisruptive },
    atMs: clock.wallMs(),
    delayMs: isDisruptive && !needsRecovery ? DISRUPTIVE_DELAY_MS : growingMs,
  };
  for (const step of attempted) {
    const partners = steps.filter((other) => other !== step).map(({ key }) => key);
    const { version } = step.author;
    states.update(step.key, {
      failure: { ...shared, version, partners, reason: step.result.reason },
    });
  }
  states.save();
}

/** The time until a step may be retried; negative once it is overdue. */
export function backoffMs({ failure }: Step, wallMs: number): number {
  // After the clock was set back, the delay is unknown.
  if (failure === undefined || wallMs < failure.atMs) return 0;
  return failure.atMs + failure.delayMs - wallMs;
}
