import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { ExpressionError } from '@/common/expression/errors';
import type { RootScope } from '@/common/expression/scope';
import { Missing } from '@/common/expression/values';
import { outcome, type RuleOutcome } from './apply-rule';
import type { CompiledRule, CompiledRules } from './compiled-rules';
import { holds } from './run-rule';

/** A file of rules with what its expressions see. */
export interface LoadedRules {
  readonly compiled: CompiledRules;
  readonly parameters: RootScope;
  /** A person asked for them, and they are the original's: their condition counts no more. */
  readonly isLaunched: boolean;
  /** Gains the paths of all files that its rules look at. */
  readonly looked: Set<string>;
}

/** Why a rule of a file is not enforced, as a sentence; `undefined` unless it is waived. */
export type WaiverOf = (rules: string, rule: string) => string | undefined;

interface AroundDeps {
  readonly evaluator: Pick<Evaluator, 'surroundings'>;
  /** Nothing is enforced, whatever files say. */
  readonly auditOnly?: boolean;
  readonly waiverOf?: WaiverOf;
}

/** What a rule of the file runs with. */
export function ruleContext(
  { compiled, parameters }: LoadedRules,
  { definition }: CompiledRule,
  { evaluator, auditOnly = false, waiverOf }: AroundDeps,
) {
  const isAudit = auditOnly || compiled.definition.mode === 'audit';
  const waiver = isAudit ? undefined : waiverOf?.(compiled.id, definition.name);
  return {
    author: `${compiled.id}: ${definition.name}`,
    mode: isAudit || waiver !== undefined ? ('audit' as const) : ('enforce' as const),
    waiver,
    surroundings: (variables: RootScope) => evaluator.surroundings({ parameters, variables }),
  };
}

/** Why a file of rules is not for this machine; `undefined` when it is. */
export async function whyNotApplicable(
  { compiled: { condition }, parameters, isLaunched }: LoadedRules,
  evaluator: AroundDeps['evaluator'],
): Promise<RuleOutcome | undefined> {
  if (isLaunched) return undefined;
  try {
    const found = await holds(condition, evaluator.surroundings({ parameters }));
    if (found instanceof Missing) return outcome('unknown', found.reason);
    return found ? undefined : outcome('not-eligible', `${condition?.text} is not true here`);
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return outcome('error', error.sentence);
  }
}
