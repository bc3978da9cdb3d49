import { briefConditionReason } from '@/common/expression/condition-reason';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { isGroupName } from '@/common/expression/group-set/group-set';
import { createPath } from '@/common/expression/path';
import { resolveCondition } from '@/common/expression/replaced-timeout';
import { isTrue, Missing, QueryTimeout, Refusal, type Value } from '@/common/expression/values';
import { CollectorAbsence, CollectorFailure } from '../expression/collector-scope';
import type { CompiledCheck } from './compiled-check';

/** Whether a check runs on this host and, if not, why. */
export type Applicability =
  | {
      readonly applies: true;
      /** Set if the condition times out, or reads a failing collector or a private file. The check is then unknown and does not run. */
      readonly failure?: Missing;
    }
  | {
      readonly applies: false;
      readonly reason: string;
      /** The condition reads a collector that found nothing to monitor. */
      readonly isAbsent?: boolean;
    };

/**
 * Whether a check applies to this host.
 * @param hasResult an error in its condition then leaves it unknown, instead of ending it
 */
export async function applicability(
  { definition, isFor, condition }: CompiledCheck,
  around: EvaluationContext,
  groups: ReadonlySet<string>,
  hasResult = false,
): Promise<Applicability> {
  if (isFor?.(groups) === false)
    return { applies: false, reason: notApplicable(definition.group ?? '') };
  if (condition === null) return { applies: true };
  try {
    const value = await resolveCondition(condition, around, false);
    if (value instanceof Missing) return withoutValue(value);
    if (isTrue(value)) return { applies: true };
    return { applies: false, reason: briefConditionReason(condition) };
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    const reason = `if: ${error.sentence}`;
    return hasResult ? { applies: true, failure: new Missing(reason) } : { applies: false, reason };
  }
}

function withoutValue(value: Missing): Applicability {
  return value instanceof CollectorFailure ||
    value instanceof Refusal ||
    value instanceof QueryTimeout
    ? { applies: true, failure: value }
    : { applies: false, reason: value.reason, isAbsent: value instanceof CollectorAbsence };
}

/** Why a check's values are temporarily absent. */
export type Interruption =
  | { readonly is: 'outage' }
  /** Its condition may depend on the clock, which was set back. */
  | { readonly is: 'clock-step' }
  | { readonly is: 'failure'; readonly failure: Missing }
  /** One collector has lost the service, and the one that reports its outage may not have run yet. */
  | { readonly is: 'unconfirmed' };

/** Reads the check's collectors, and the one named after its pack, which tracks the service. */
export function findInterruption(
  { collectors, file, items }: CompiledCheck,
  { scope }: EvaluationContext,
): Interruption | undefined {
  const availabilityOf = (name: string): Value =>
    scope.lookup(createPath('collector', [name, 'available']));
  const read = [...collectors].map(availabilityOf);
  const isOfService = [...collectors].some((name) => name.startsWith(`${file.pack}_`));
  const all = isOfService ? [...read, availabilityOf(file.pack)] : read;
  if (all.includes(0)) return { is: 'outage' };
  const failure = all.find((value) => value instanceof CollectorFailure);
  if (failure !== undefined) return { is: 'failure', failure };
  const isLost = read.some((value) => value instanceof CollectorAbsence);
  return isLost && (isOfService || items?.usesMemory) ? { is: 'unconfirmed' } : undefined;
}

function notApplicable(group: string): string {
  if (isGroupName(group)) return `this node is not in the group ${group}`;
  return `this node's groups do not match ${group}`;
}
