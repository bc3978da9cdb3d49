import { schemaError } from '@/agent/packs/schema-error';
import { AppError } from '@/common/base/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import type { Program } from '@/common/expression/program';
import type { RootScope } from '@/common/expression/scope';
import { isTrue, Missing } from '@/common/expression/values';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import type { CompiledEnvironment, CompiledRule } from './compiled-rules';
import type { RuleType } from './define-rule-type';
import { itemScopes, requireDistinctFiles } from './for-each';
import { failureText, outcome, type RuleOutcome } from './rule-outcome';
import type { RuleSecrets } from './rule-secrets';

/** A rule's desired state on this host. */
export interface ResolvedRule {
  /** The parameters for the rule type, once per item of `for_each`. */
  readonly items: readonly unknown[];
  readonly postCommands: readonly (readonly string[])[];
}

/** The result of a rule without a desired state. */
export interface Unresolved {
  readonly result: RuleOutcome;
  /** The rule applies, but one of its values is unknown. */
  readonly lacksValue?: boolean;
}

export interface ResolveContext {
  readonly secrets: RuleSecrets;
  readonly surroundings: (roots: Readonly<Record<string, RootScope>>) => EvaluationContext;
}

type Resolution = ResolvedRule | Unresolved;

/** Evaluates a rule's conditions and parameters. */
export async function resolveRule(
  rule: CompiledRule,
  context: ResolveContext,
): Promise<Resolution> {
  try {
    if (rule.forEach !== undefined) return await resolveItems(rule, rule.forEach, context);
    return fixedOf(rule) ?? (await resolveItem(rule, {}, context));
  } catch (error) {
    return { result: outcome('error', failureText(error)) };
  }
}

async function resolveItems(
  rule: CompiledRule,
  list: Program,
  context: ResolveContext,
): Promise<Resolution> {
  const scopes = itemScopes(await list.resolve(context.surroundings({})));
  if (scopes instanceof Missing) return lacking(scopes);
  const resolved: ResolvedRule[] = [];
  for (const [name, item] of scopes) {
    const one = await resolveItem(rule, { item }, context).catch((error: unknown) => {
      return { result: outcome('error', failureText(error)) };
    });
    if ('items' in one) resolved.push(one);
    else if (one.result.state !== 'not-eligible')
      return { ...one, result: outcome(one.result.state, `item ${name}: ${one.result.reason}`) };
  }
  if (resolved.length === 0) return notApplicable(false, 'no item of for_each applies here');
  const items = resolved.flatMap((one) => one.items);
  requireDistinctFiles(rule.type, items);
  return { items, postCommands: [...new Set(resolved.flatMap((one) => one.postCommands))] };
}

async function resolveItem(
  rule: CompiledRule,
  roots: Readonly<Record<string, RootScope>>,
  { surroundings, secrets }: ResolveContext,
): Promise<Resolution> {
  const around = await contextOfCheck(rule, (variables) => surroundings({ ...roots, variables }));
  const ifRule = await holds(rule.condition, around);
  if (ifRule !== true) return notApplicable(ifRule, `${rule.condition?.text} is not true here`);
  const environment = await environmentOf(rule, around);
  if (environment === undefined || environment instanceof Missing) {
    return notApplicable(environment ?? false, 'no matching environment');
  }
  const filled = await secrets.fill(rule.type.name, environment.parameters, around);
  if (filled instanceof Missing) return lacking(filled);
  const { postCommands, wanted = wantedOf(rule.type, filled, secrets.needed.size > 0) } =
    environment;
  return { postCommands, items: [wanted] };
}

/** Most rules have a constant desired state and need no expression evaluation. */
function fixedOf({ condition, environments: [first] }: CompiledRule): ResolvedRule | undefined {
  if (condition !== null || first?.condition !== null || first.wanted === undefined)
    return undefined;
  return { postCommands: first.postCommands, items: [first.wanted] };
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
function wantedOf(type: RuleType, filled: unknown, hasSecret: boolean): unknown {
  const read = type.parameters.safeParse(filled);
  if (read.success) return read.data;
  // The usual message quotes the value.
  const fault = hasSecret
    ? read.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`)[0]
    : schemaError(type.parameters, filled, () => 'parameters', type.name);
  throw new AppError('INVALID', fault ?? read.error.message);
}

function lacking({ reason }: Missing): Unresolved {
  return { result: outcome('unknown', reason), lacksValue: true };
}

function notApplicable(found: Missing | boolean, reason: string): Unresolved {
  if (found instanceof Missing) return { result: outcome('unknown', found.reason) };
  return { result: outcome('not-eligible', reason) };
}
