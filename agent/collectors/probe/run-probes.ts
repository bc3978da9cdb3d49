import { PROBE_TIMEOUT_MS_LIMIT } from '@/common/monitoring/probe-definition';
import type { CollectContext } from '../define-collector';
import { mapConcurrently } from '../network/map-concurrently';
import { timeLimit } from '../network/time-limit';
import { LongProbes } from './long-probes';

/** The result fields common to all probes. */
export interface ProbeFinding {
  readonly up: number;
  /** Why it is not up. */
  readonly problem?: string | undefined;
}

/** A probe's clock and deadline. */
export interface ProbeRun {
  readonly nowMs: () => number;
  /** Expires cookies if a response has no date. */
  readonly wallMs?: () => number;
  readonly signal: AbortSignal;
}

/** The longest that a run waits for a target. A probe with a longer timeout continues after it. */
export const PROBE_TIMEOUT_MS_MAX = 8_000;
export const PROBE_TIMEOUT_MS = 5_000;

/** The collector timeout: enough for the first probe of a target with the maximum timeout. */
export const PROBES_TIMEOUT_MS = PROBE_TIMEOUT_MS_LIMIT + 4_000;

const AT_ONCE = 20;

interface Probed {
  readonly name: string;
  readonly timeoutMs: number;
}

/** Probes each target. A failure is a result and does not affect other targets. */
export async function runProbes<Target extends Probed, Finding extends ProbeFinding>(
  targets: readonly Target[],
  { host, signal, keep }: Pick<CollectContext, 'host' | 'signal' | 'keep'>,
  probe: (target: Target, run: ProbeRun) => Promise<Finding>,
): Promise<Map<Target, Finding | ProbeFinding>> {
  const clock = { nowMs: () => host.nowMs(), wallMs: () => host.wallMs() };
  const attempt = async (target: Target, outer: AbortSignal): Promise<Finding | ProbeFinding> => {
    try {
      return await probe(target, { ...clock, signal: timeLimit(outer, target.timeoutMs) });
    } catch (error) {
      return downFor(error instanceof Error ? error.message : String(error));
    }
  };
  const long = targets.filter(({ timeoutMs }) => timeoutMs > PROBE_TIMEOUT_MS_MAX);
  const short = targets.filter((target) => !long.includes(target));
  const open = async () => new LongProbes<Finding | ProbeFinding>();
  // A collector can keep only one resource, and one without long probes may need it.
  const longProbes = await (long.length === 0 ? open() : keep(JSON.stringify(long), open));
  const findings = await Promise.all([
    mapConcurrently(AT_ONCE, short, (target) => attempt(target, signal)),
    ...long.map((target) =>
      longProbes.latest(target.name, PROBE_TIMEOUT_MS_MAX, (outer) => attempt(target, outer)),
    ),
  ]);
  const [order, results] = [[...short, ...long], findings.flat()];
  return new Map(targets.map((target) => [target, results[order.indexOf(target)] ?? { up: 0 }]));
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
