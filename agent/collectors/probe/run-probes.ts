import type { CollectContext } from '../define-collector';
import { mapConcurrently } from '../network/map-concurrently';
import { timeLimit } from '../network/time-limit';

/** The result fields common to all probes. */
export interface ProbeFinding {
  readonly up: number;
  /** Why it is not up. */
  readonly problem?: string | undefined;
}

/** A probe's clock and deadline. */
export interface ProbeRun {
  readonly nowMs: () => number;
  readonly signal: AbortSignal;
}

/** The maximum probe timeout. */
export const PROBE_TIMEOUT_MS_MAX = 8_000;
export const PROBE_TIMEOUT_MS = 5_000;

/** The collector timeout: enough for `TARGETS_MAX` targets with the maximum probe timeout. */
export const PROBES_TIMEOUT_MS = 28_000;

const AT_ONCE = 20;

interface Probed {
  readonly name: string;
  readonly timeoutMs: number;
}

/** Probes each target. A failure is a result and does not affect other targets. */
export async function runProbes<Target extends Probed, Finding extends ProbeFinding>(
  targets: readonly Target[],
  { host, signal }: Pick<CollectContext, 'host' | 'signal'>,
  probe: (target: Target, run: ProbeRun) => Promise<Finding>,
): Promise<Map<Target, Finding | ProbeFinding>> {
  const nowMs = () => host.nowMs();
  const findings = await mapConcurrently(AT_ONCE, targets, async (target) => {
    try {
      return await probe(target, { nowMs, signal: timeLimit(signal, target.timeoutMs) });
    } catch (error) {
      return downFor(error instanceof Error ? error.message : String(error));
    }
  });
  return new Map(targets.map((target, index) => [target, findings[index] ?? { up: 0 }]));
}

/** Problem texts can include unbounded remote output. */
const PROBLEM_LENGTH_MAX = 200;

/** The result for a target that is down. */
export function downFor(problem: string): { readonly up: number; readonly problem: string } {
  return { up: 0, problem: problem.slice(0, PROBLEM_LENGTH_MAX) };
}

/** The targets that are down, each as `name (reason)`. */
export function downTargets(findings: ReadonlyMap<Pick<Probed, 'name'>, ProbeFinding>): string[] {
  return [...findings]
    .filter(([, { up }]) => up === 0)
    .map(([{ name }, { problem }]) => `${name} (${problem ?? 'unknown error'})`);
}
