import { formatDuration } from '@/common/base/duration';
import { type Finding, findingOf } from '../findings';
import { fact, type Spec } from '../shape';
import type { ProbeFinding } from './run-probes';

export const AVAILABILITY: Spec<Finding[]> = fact(
  'Whether each target is up: name, state and text.',
);
export const SPEED: Spec<Finding[]> = fact('Whether each target is slow: name, state and text.');

/** @param invalid such as `target 2 (invalid: it is empty)` */
export function availabilityOf(
  results: ReadonlyMap<{ readonly name: string }, ProbeFinding>,
  invalid: readonly string[],
): Finding[] {
  return [
    ...invalid.map(
      (text): Finding => ({ name: text.replace(/ \(.*/s, ''), state: 'critical', text }),
    ),
    ...[...results].map(([{ name }, { up, problem = 'unknown error' }]) =>
      findingOf(name, `${name} is up`, {
        failures: up === 0 ? [`${name} is down (${problem})`] : [],
      }),
    ),
  ];
}

/** The speed of a target that is down is not known. */
export function speedOf<Result extends ProbeFinding>(
  ...[results, timeMsOf]: Parameters<typeof slowTargets<Result>>
): { slow: string[]; speed: Finding[] } {
  const speed = [...results].map(([target, result]): Finding => {
    if (result.up === 0) return { name: target.name, state: 'skipped', text: '' };
    const slow = slowTargets(new Map([[target, result]]), timeMsOf);
    return findingOf(target.name, `${target.name} is not slow`, {
      warnings: slow.map((text) => `${target.name} is slow${text.slice(target.name.length)}`),
    });
  });
  return { slow: slowTargets(results, timeMsOf), speed };
}

interface Timed {
  readonly name: string;
  /** The slow threshold; 0 disables it. */
  readonly slowMs: number;
}

/** Targets that are up but slow: `shop (2 s, 1 s or more)`. */
function slowTargets<Finding extends ProbeFinding>(
  findings: ReadonlyMap<Timed, Finding | ProbeFinding>,
  timeMsOf: (finding: Partial<Finding> & ProbeFinding) => number | undefined,
): string[] {
  return [...findings].flatMap(([{ name, slowMs }, finding]) => {
    const timeMs = timeMsOf(finding as Partial<Finding> & ProbeFinding);
    if (finding.up === 0 || timeMs === undefined || slowMs === 0 || timeMs < slowMs) return [];
    return [`${name} (${formatDuration(timeMs)}, ${formatDuration(slowMs)} or more)`];
  });
}
