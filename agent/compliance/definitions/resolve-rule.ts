import { schemaError } from '@/agent/packs/schema-error';
import { AppError } from '@/common/base/errors';
import { falseConditionReason } from '@/common/expression/condition-reason';
import type { EvaluationContext } from '@/common/expression/frame';
import type { Program } from '@/common/expression/program';
import { ReplacedTimeout, resolveCondition } from '@/common/expression/replaced-timeout';
import type { RootScope } from '@/common/expression/scope';
import { isTrue, Missing } from '@/common/expression/values';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import { failedOutcome, outcome, type RuleOutcome } from '../planning/rule-outcome';
import type { CompiledEnvironment, CompiledRule } from './compiled-rules';
import type { RuleType } from './define-rule-type';
import { itemScopes } from './for-each';
import type { RuleSecrets } from './rule-secrets';

/** A removal of access takes precedence over all or part of a rule. */
export interface Override {
  /** The rule files that remove it. */
  readonly by: readonly string[];
  readonly reason: string;
}

/** A rule's desired state on this host. */
export interface ResolvedRule {
  /** The parameters for the rule type, once per item of `for_each`. */
  readonly items: readonly unknown[];
  /** The names of these items. */
  readonly names?: readonly string[] | undefined;
  readonly override?: Override;
  readonly postCommands: readonly (readonly string[])[];
  /** If a command has references: the commands that a change of each item needs. */
  readonly itemCommands?: readonly (readonly (readonly string[])[])[] | undefined;
  /** The first item that could not be resolved. The others are still applied. */
  readonly skipped?: Unresolved | undefined;
}

/** The result of a rule without a desired state. */
export interface Unresolved {
  readonly result: RuleOutcome;
  readonly override?: Override;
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
    return { result: failedOutcome(error) };
  }
}

async function resolveItems(
  rule: CompiledRule,
  list: Program,
  context: ResolveContext,
): Promise<Resolution> {
  const scopes = itemScopes(await list.resolve(context.surroundings({})));
  if (scopes instanceof Missing) return lacking(scopes);
  const all: Resolution[] = [];
  for (const scope of scopes) all.push(await resolveListed(rule, scope, context));
  const resolved = all.filter((one) => 'items' in one);
  const skipped = all
    .filter((one) => 'result' in one)
    .find(({ result }) => result.state !== 'not-eligible');
  if (resolved.length === 0)
    return skipped ?? notApplicable(false, 'no item of for_each applies here');
  const items = resolved.flatMap((one) => one.items);
  const lists = resolved.map((one) => one.postCommands);
  const itemCommands = rule.environments.some(({ commands }) => commands) ? lists : undefined;
  const postCommands = itemCommands ? mergeCommands(lists) : [...new Set(lists.flat())];
  const names = scopes.flatMap(([name], at) => ('items' in (all[at] ?? {}) ? [name] : []));
  // Items with a command are one change.
  return skipped !== undefined && postCommands.length > 0
    ? skipped
    : { items, names, postCommands, itemCommands, skipped };
}

/** A field that an item lacks is an error, because waiting does not supply it. */
async function resolveListed(
  rule: CompiledRule,
  [name, scope]: readonly [string, RootScope],
  context: ResolveContext,
): Promise<Resolution> {
  const absent: string[] = [];
  const lookup: RootScope['lookup'] = (path) => {
    const value = scope.lookup(path);
    if (value instanceof Missing) absent.push(value.reason);
    return value;
  };
  const one = await resolveItem(rule, { item: { ...scope, lookup } }, context).catch(
    (error: unknown) => ({ result: failedOutcome(error) }),
  );
  if ('items' in one) return one;
  const { state, reason } = one.result;
  const lacksField = absent.some((each) => reason.includes(each));
  const result = outcome(lacksField ? 'error' : state, `item ${name}: ${reason}`);
  return { ...one, result: { ...one.result, ...result } };
}

async function resolveItem(
  rule: CompiledRule,
  roots: Readonly<Record<string, RootScope>>,
  { surroundings, secrets }: ResolveContext,
): Promise<Resolution> {
  const around = await contextOfCheck(rule, (variables) => surroundings({ ...roots, variables }));
  const ifRule = await holds(rule.condition, around);
  if (ifRule instanceof Missing) return notApplicable(ifRule, '');
  if (!ifRule) return notApplicable(false, await falseConditionReason(rule.condition, around));
  const environment = await environmentOf(rule, around);
  if (environment === undefined || environment instanceof Missing) {
    return notApplicable(environment ?? false, 'no matching environment');
  }
  const filled = await secrets.fill(rule.type.name, environment.parameters, around);
  if (filled instanceof Missing) return lacking(filled);
  const { wanted = wantedOf(rule.type, filled, secrets.needed.size > 0) } = environment;
  const commands = environment.commands?.map((each) => each.fill(around));
  const missing = commands?.find((each) => each instanceof Missing);
  if (missing !== undefined) return lacking(missing);
  const postCommands = commands?.flatMap((each) => (each instanceof Missing ? [] : [each]));
  return { postCommands: postCommands ?? environment.postCommands, items: [wanted] };
}

/** Each distinct command once: the first of every list, then the second, and so on. */
export function mergeCommands<Command>(lists: readonly (readonly Command[])[]): Command[] {
  const length = Math.max(0, ...lists.map((list) => list.length));
  const all = Array.from({ length }, (_, at) => lists.flatMap((list) => list.slice(at, at + 1)));
  return [...new Map(all.flat().map((words) => [JSON.stringify(words), words])).values()];
}

/** Most rules have a constant desired state and need no expression evaluation. */
function fixedOf({ condition, environments: [first] }: CompiledRule): ResolvedRule | undefined {
  if (
    condition !== null ||
    first?.condition !== null ||
    first.wanted === undefined ||
    first.commands
  )
    return undefined;
  return { postCommands: first.postCommands, items: [first.wanted] };
}

/**
 * The first matching environment; missing if that cannot be determined. A condition that replaces a
 * timeout falls back to a later environment, as its author declared. Without one, the rule is
 * unknown instead of not applicable.
 */
async function environmentOf(
  { environments }: CompiledRule,
  around: EvaluationContext,
): Promise<CompiledEnvironment | Missing | undefined> {
  const replaced = new ReplacedTimeout();
  for (const environment of environments) {
    const value = (await environment.condition?.resolve(replaced.watch(around))) ?? null;
    if (value instanceof Missing) return value;
    if (environment.condition === null || isTrue(value)) return environment;
  }
  return replaced.first;
}

export async function holds(
  condition: Program | null,
  around: EvaluationContext,
): Promise<boolean | Missing> {
  if (condition === null) return true;
  const value = await resolveCondition(condition, around, false);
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
