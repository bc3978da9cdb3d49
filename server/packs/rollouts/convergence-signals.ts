import type { HoldCode, OutstandingStep } from '@/common/compliance/convergence';
import type { HealthSignal } from '@/common/monitoring/health-signals';
import { type OutstandingReport, stepText } from '@/common/packs/node-convergence';

export interface ConvergenceGate {
  /** The packs whose changes can modify hosts. */
  readonly packs: ReadonlySet<string>;
  /** No node is left to protect, and an open rollout would refuse the correcting push. */
  readonly isLastWave: boolean;
}

/** The agent will make these changes, so their effect must be observed even in the last wave. */
const IMMINENT: readonly HoldCode[] = ['pending', 'slot', 'budget', 'interruption', 'verifying'];

export function isImminent({ code }: OutstandingStep): boolean {
  return IMMINENT.includes(code);
}

export function stepKey({ rules, rule }: OutstandingStep): string {
  return `step:${rules}.${rule}`;
}

/**
 * Signals that hold a wave without rolling it back. Steps of a changed pack restart the observation
 * period. Those of other packs hold it only if they are new.
 */
export function convergenceSignals(
  report: OutstandingReport | null,
  gate: ConvergenceGate | undefined,
): HealthSignal[] {
  if (report === null) return [];
  const signals = report.steps
    .filter((step) => !gate?.isLastWave || isImminent(step))
    .map((step) => signal(stepKey(step), stepText(step), gate?.packs.has(step.pack)));
  if (report.total > report.steps.length && gate?.packs.size && !gate.isLastWave)
    signals.push(signal('steps', `${report.total} rules are outstanding`, true));
  return signals;
}

function signal(key: string, text: string, isAhead = false): HealthSignal {
  return { key, rank: 0, isSure: false, isAhead, text: `not converged: ${text}` };
}
