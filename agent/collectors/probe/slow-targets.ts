import { formatDuration } from '@/common/base/duration';
import type { ProbeFinding } from './run-probes';

interface Timed {
  readonly name: string;
  /** The slow threshold; 0 disables it. */
  readonly slowMs: number;
}

/** Targets that are up but slow: `shop (2 s, 1 s or more)`. */
export function slowTargets<Finding extends ProbeFinding>(
  findings: ReadonlyMap<Timed, Finding | ProbeFinding>,
  timeMsOf: (finding: Partial<Finding> & ProbeFinding) => number | undefined,
): string[] {
  return [...findings].flatMap(([{ name, slowMs }, finding]) => {
    const timeMs = timeMsOf(finding as Partial<Finding> & ProbeFinding);
    if (finding.up === 0 || timeMs === undefined || slowMs === 0 || timeMs < slowMs) return [];
    return [`${name} (${formatDuration(timeMs)}, ${formatDuration(slowMs)} or more)`];
  });
}
