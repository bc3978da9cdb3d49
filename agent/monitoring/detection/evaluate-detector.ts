import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { resolveCondition } from '@/common/expression/replaced-timeout';
import type { Template } from '@/common/expression/template';
import { isTrue, Missing, QueryTimeout, Refusal } from '@/common/expression/values';
import type { DetectorState, ExplainedGroup } from '@/common/monitoring/detection';
import { CollectorFailure } from '../expression/collector-scope';
import { type CompiledDetector, groupsIn } from './compiled-detector';

/** What one run of a detector found. */
export interface Detected {
  readonly state: Exclude<DetectorState, 'pending'>;
  /** The error, missing value or invalid name; otherwise empty. */
  readonly reason: string;
  readonly gives: readonly string[];
  /** A value was missing or an error occurred, so a later run may find more groups. */
  readonly isPartial: boolean;
  /** The condition timed out, or read a collector that is failing or behind. */
  readonly isInterrupted?: boolean;
}

const GIVES_MAX = 64;

export async function evaluateDetector(
  detector: CompiledDetector,
  around: EvaluationContext,
): Promise<Detected> {
  try {
    const value = await resolveCondition(detector.condition, around, false);
    if (value instanceof Refusal) return without('error', value.reason, true);
    if (value instanceof Missing) {
      const isInterrupted = value instanceof QueryTimeout || value instanceof CollectorFailure;
      return {
        ...without('not-matched', value.reason, true),
        ...(isInterrupted && { isInterrupted }),
      };
    }
    if (!isTrue(value)) return without('not-matched', '', false);
    return matched(detector.groups.map((template) => explainGroup(template, around)));
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return without('error', error.sentence, true);
  }
}

/** Evaluates and explains one of a detector's group templates. */
export function explainGroup(template: Template, around: EvaluationContext): ExplainedGroup {
  const { text } = template;
  try {
    const filled = template.fill(around);
    if (filled instanceof Missing) return { text, gives: [], problem: filled.reason };
    const { names, wrong } = groupsIn(filled);
    return { text, gives: names, problem: wrong.join('; ') };
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return { text, gives: [], problem: error.sentence };
  }
}

function matched(groups: readonly ExplainedGroup[]): Detected {
  const problems = groups.filter(({ problem }) => problem !== '');
  const gives = [...new Set(groups.flatMap((group) => group.gives))];
  const tooMany = gives.length - GIVES_MAX;
  const reasons = [
    ...problems.map(({ text, problem }) => `${text}: ${problem}`),
    ...(tooMany > 0 ? [`${tooMany} groups over the limit of ${GIVES_MAX} are ignored`] : []),
  ];
  return {
    state: 'matched',
    reason: reasons.join('; '),
    gives: gives.slice(0, GIVES_MAX),
    isPartial: problems.some((group) => group.gives.length === 0),
  };
}

function without(state: Detected['state'], reason: string, isPartial: boolean): Detected {
  return { state, reason, gives: [], isPartial };
}
