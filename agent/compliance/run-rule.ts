import { schemaError } from '@/agent/packs/schema-error';
import { AppError } from '@/common/base/errors';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import type { Program } from '@/common/expression/program';
import type { RootScope } from '@/common/expression/scope';
import { isTrue, Missing } from '@/common/expression/values';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import {
  type ApplyContext,
  applyRule,
  outcome,
  type ResolvedRule,
  type RuleOutcome,
} from './apply-rule';
import type { CompiledEnvironment, CompiledRule } from './compiled-rules';
import type { RuleType } from './define-rule-type';

export interface RuleRun extends ApplyContext {
  readonly surroundings: (variables: RootScope) => EvaluationContext;
}

/** Inspects one rule and, in `enforce` mode, remediates what is allowed. */
export async function runRule(rule: CompiledRule, run: RuleRun): Promise<RuleOutcome> {
  return withResolvedRule(rule, run.surroundings, (wanted) => applyRule(wanted, run));
}

/**
 * Resolves a rule's desired state for this host.
 * @param use called only if the rule is known to apply
 */
export async function withResolvedRule<Found extends RuleOutcome>(
  rule: CompiledRule,
  surroundings: RuleRun['surroundings'],
  use: (wanted: ResolvedRule) => Promise<Found>,
): Promise<Found | RuleOutcome> {
  try {
    const fixed = fixedOf(rule);
    if (fixed !== undefined) return await use(fixed);
    const around = await contextOfCheck(rule, surroundings);
    const ifRule = await holds(rule.condition, around);
    if (ifRule !== true) return notApplicable(ifRule, `${rule.condition?.text} is not true here`);
    const environment = await environmentOf(rule, around);
    if (environment === undefined || environment instanceof Missing) {
      return notApplicable(environment ?? false, 'no matching environment');
    }
    const filled = await environment.parameters.fill(around);
    if (filled instanceof Missing) return outcome('unknown', filled.reason);
    const { postCommands } = environment;
    const { type, version } = rule;
    return await use({
      type,
      version,
      postCommands,
      wanted: environment.wanted ?? wantedOf(type, filled),
    });
  } catch (error) {
    if (error instanceof ExpressionError) return outcome('error', error.sentence);
    if (AppError.is(error)) return outcome('error', error.message);
    throw error;
  }
}

/** Most rules have a constant desired state and need no expression evaluation. */
function fixedOf({
  type,
  version,
  condition,
  environments,
}: CompiledRule): ResolvedRule | undefined {
  const [first] = environments;
  if (condition !== null || first?.condition !== null || first.wanted === undefined)
    return undefined;
  return { type, version, postCommands: first.postCommands, wanted: first.wanted };
}

/** The first matching environment; missing if that cannot be determined. */
async function environmentOf(
  { environments }: CompiledRule,
  around: EvaluationContext,
): Promise<CompiledEnvironment | Missing | undefined> {
  for (const environment of environments) {
    const isThis = await holds(environment.condition, around);
    if (isThis instanceof Missing) return isThis;
    if (isThis) return environment;
  }
  return undefined;
}

export async function holds(
  condition: Program | null,
  around: EvaluationContext,
): Promise<boolean | Missing> {
  if (condition === null) return true;
  const value = await condition.resolve(around);
  return value instanceof Missing ? value : isTrue(value);
}

/** @throws {AppError} INVALID if the resolved parameters do not match the schema */
function wantedOf(type: RuleType, filled: unknown): unknown {
  const read = type.parameters.safeParse(filled);
  if (read.success) return read.data;
  const fault = schemaError(type.parameters, filled, () => 'parameters', type.name);
  throw new AppError('INVALID', fault ?? read.error.message);
}

function notApplicable(found: Missing | boolean, reason: string): RuleOutcome {
  if (found instanceof Missing) return outcome('unknown', found.reason);
  return outcome('not-eligible', reason);
}
