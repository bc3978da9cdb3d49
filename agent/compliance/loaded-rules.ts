import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { ExpressionError } from '@/common/expression/errors';
import type { RootScope } from '@/common/expression/scope';
import { Missing } from '@/common/expression/values';
import { outcome, type RuleOutcome } from './apply-rule';
import type { CompiledRule, CompiledRules } from './compiled-rules';
import { holds } from './run-rule';

/** A rule file and its expression scope. */
export interface LoadedRules {
  readonly compiled: CompiledRules;
  readonly parameters: RootScope;
  /** A user launched this original-format file, so its condition is ignored. */
  readonly isLaunched: boolean;
  /** Collects the paths of all files that its rules inspect. */
  readonly looked: Set<string>;
}

/** Why a rule is not enforced; `undefined` unless it is waived. */
export type WaiverOf = (rules: string, rule: string) => string | undefined;

interface AroundDeps {
  readonly evaluator: Pick<Evaluator, 'surroundings'>;
  /** Disables enforcement, regardless of each file's mode. */
  readonly auditOnly?: boolean;
  readonly waiverOf?: WaiverOf;
}

/** The context in which the file's rules run. */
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

/** Why a rule file does not apply to this host; `undefined` if it does. */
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
