import { z } from 'zod';
import {
  type DefinitionProblem,
  definitionProblem,
  duration,
  expression,
  itemList,
  line,
  summary,
} from '@/common/base/definition-schema';
import { coerceBoolean } from '@/common/base/typed-values';
import { isOwnReference, splitCommand } from './command-references';
import type { ComplianceMode } from './compliance';
import { translateSpecification } from './specification-form';

/** A parsed rule file with uncompiled expressions. */
export interface ComplianceDefinition {
  readonly summary: string;
  /** Selects the nodes that the rules apply to; null for all nodes with the pack. */
  readonly condition: string | null;
  readonly mode: ComplianceMode;
  readonly intervalMs: number;
  /** The rule files and generators that it depends on. */
  readonly after?: readonly string[] | undefined;
  /** In execution order. */
  readonly rules: readonly RuleDefinition[];
}

export interface RuleDefinition {
  /** The key of its waivers and history. */
  readonly name: string;
  /** Display name, if the rule has one. */
  readonly title?: string | undefined;
  readonly type: string;
  /** The rule's rationale; may be empty. */
  readonly why: string;
  readonly condition: string | null;
  readonly variables: Readonly<Record<string, string>>;
  /** The earlier rules of its file that it depends on. Default: all of them. */
  readonly after?: readonly string[] | undefined;
  /** An expression for the items to which it is applied. */
  readonly forEach?: string | undefined;
  /** Its new files stay if its change fails. */
  readonly keepOnFailure?: boolean | undefined;
  /** Its changes stay if the host cannot reach the server afterwards. */
  readonly keepOnDisconnect?: boolean | undefined;
  /** It neither waits for nor holds the steps with the same command. */
  readonly isIndependent?: boolean | undefined;
  /** At least one. The first whose condition is true defines the desired state. */
  readonly environments: readonly RuleEnvironment[];
  /** The rule's location in its file. */
  readonly keys: readonly PropertyKey[];
}

export interface RuleEnvironment {
  readonly name: string;
  readonly condition: string | null;
  readonly parameters: Readonly<Record<string, unknown>>;
  /** Argument lists of the commands to run after a change, in order. */
  readonly postCommands: readonly (readonly string[])[];
}

type ReadCompliance = ComplianceDefinition | { readonly problem: DefinitionProblem };

const INTERVAL_MS = 60_000;
const parameters = z.record(z.string(), z.unknown());

/** Characters that need a shell to interpret them. */
const SHELL_TEXT = /[*?[~$#\n]/;

/**
 * A command's arguments, run without a shell unless it is named: `[sh, -c, …]`. Original-format
 * commands get a shell where they need one.
 */
export function command(isOriginal: boolean) {
  return z.union([z.array(z.string().min(1)).min(1).max(256), line]).transform((value, context) => {
    if (typeof value !== 'string') return value;
    const words = splitCommand(value, isOwnReference);
    const needsShell = typeof words === 'string' || SHELL_TEXT.test(value);
    if (isOriginal && needsShell) return ['/bin/sh', '-c', value];
    if (typeof words !== 'string') return words;
    context.addIssue({ code: 'custom', message: words });
    return z.NEVER;
  });
}

/** One name or a list of them. */
export const afterNames = z.preprocess(
  (value) => (typeof value === 'string' ? [value] : value),
  z.array(line.min(1).max(200), 'expected a name or a list of names').max(256),
);

/** The keys with which a rule or generator leaves an all-or-nothing change. */
export const changeKeys = {
  keep_on_failure: z.preprocess(coerceBoolean, z.boolean()).optional(),
  keep_on_disconnect: z.preprocess(coerceBoolean, z.boolean()).optional(),
  independent: z.preprocess(coerceBoolean, z.boolean()).optional(),
};

function commands(isOriginal: boolean) {
  return z.array(command(isOriginal)).max(32);
}

function ruleForms(isOriginal: boolean) {
  const environment = z.strictObject({
    name: line.max(200).optional(),
    if: expression.optional(),
    parameters: parameters.default({}),
    post_commands: commands(isOriginal).optional(),
  });
  const words = {
    name: line.max(200).optional(),
    title: line.min(1).max(200).optional(),
    why: line.max(1_000).default(''),
    if: expression.optional(),
    after: afterNames.optional(),
    for_each: itemList.optional(),
    variables: z.record(z.string().regex(/^[A-Za-z_]\w{0,63}$/), expression).default({}),
    environments: z.array(environment).min(1).max(64).optional(),
    post_commands: commands(isOriginal).default([]),
    ...changeKeys,
  };
  return {
    /** Original format: `type: file-rights` with parameters as a sibling key. */
    typed: z.strictObject({ ...words, type: line.max(64), parameters: parameters.default({}) }),
    /** `file-rights: {…}`: parameters nested under the type. */
    keyed: z.object(words).catchall(parameters),
  };
}

export const OWN_RULES = ruleForms(false);
const ORIGINAL_RULES = ruleForms(true);

/** A file's rule statuses must fit in one document sent to the server. */
const RULES_MAX = 256;
const TOO_MANY_RULES = `expected at most ${RULES_MAX} rules: move the rest to another file`;

const head = {
  mode: z
    .enum(['audit', 'enforce', 'enforcing'])
    .default('audit')
    .transform((mode): ComplianceMode => (mode === 'audit' ? 'audit' : 'enforce')),
  interval: duration(1_000).default(INTERVAL_MS),
  rule: z.unknown().optional(),
  rules: z.array(z.unknown()).min(1).max(RULES_MAX, TOO_MANY_RULES).optional(),
};

export const ownRuleFile = z
  .strictObject({ summary, if: expression.optional(), after: afterNames.optional(), ...head })
  .transform(({ if: condition = null, ...rest }) => ({ ...rest, condition }));

/** Original-format rules without a condition apply only after a manual launch. */
const originalForm = z
  .looseObject({ name: summary.optional(), verify_if: expression.default('False'), ...head })
  .transform(({ name, verify_if: condition, mode, interval, rule, rules }) => {
    return { summary: name, condition, mode, interval, rule, rules, after: undefined };
  });

/** A rule file's content, as returned by the pack loader. */
interface ComplianceDocument {
  readonly document: unknown;
  /** `compliance` or `installor` in the original's form. */
  readonly root: string | undefined;
  /** Default name. */
  readonly name: string;
}

/** Parses a rule file in the current or original format. */
export function readCompliance({ document, root, name }: ComplianceDocument): ReadCompliance {
  const isOriginal = root !== undefined;
  const source = isOriginal
    ? translateSpecification(document, root)
    : { document, isInstaller: false };
  if ('problem' in source) return source;
  const read = (isOriginal ? originalForm : ownRuleFile).safeParse(source.document);
  if (!read.success)
    return { problem: definitionProblem(read.error, 'a rule file', source.document) };
  const { mode, interval: intervalMs, rule, rules: list, summary = name, condition } = read.data;
  if ((rule === undefined) === (list === undefined)) {
    return { problem: { path: ['rule'], message: 'expected either rule or rules' } };
  }
  const given = list?.map((each, at) => [each, ['rules', at]] as const) ?? [
    [rule, source.isInstaller ? [] : ['rule']] as const,
  ];
  const rules: RuleDefinition[] = [];
  for (const [each, keys] of given) {
    const made = ordered(readRule(each, keys, isOriginal ? ORIGINAL_RULES : OWN_RULES), rules);
    if ('problem' in made) return made;
    rules.push({ ...made, name: unusedName(made.name, rules) });
  }
  return { summary, condition, mode, intervalMs, rules, after: read.data.after };
}

/** Refuses an `after` that names no earlier rule, which also excludes cycles. */
function ordered(rule: ReadRule, earlier: readonly RuleDefinition[]): ReadRule {
  if ('problem' in rule) return rule;
  const unknown = rule.after?.find((name) => !earlier.some((each) => each.name === name));
  if (unknown === undefined) return rule;
  const message = `after: no rule above this one is named ${JSON.stringify(unknown)}; move that rule up, or name another file with after at the top of this one`;
  return misplaced({ path: ['after'], message }, rule.keys);
}

type ReadRule = RuleDefinition | { readonly problem: DefinitionProblem };
type Parameters = RuleEnvironment['parameters'];

function readRule(
  document: unknown,
  keys: readonly PropertyKey[],
  forms: ReturnType<typeof ruleForms>,
): ReadRule {
  const isTyped = Object.hasOwn(Object(document), 'type');
  const read = (isTyped ? forms.typed : forms.keyed).safeParse(document);
  if (!read.success) return misplaced(definitionProblem(read.error, 'a rule', document), keys);
  const { name, title, why, if: condition = null, variables, environments, ...others } = read.data;
  const { post_commands, after, for_each: forEach, ...keyed } = others;
  const { keep_on_failure, keep_on_disconnect, independent, ...rest } = keyed;
  const typed = isTyped ? (rest as Typed) : typeIn(rest);
  if (typeof typed === 'string') return misplaced({ path: [], message: typed }, keys);
  const { type, parameters } = typed;
  const only = { name: '', condition: null, parameters, postCommands: post_commands };
  return {
    name: name ?? type,
    title,
    type,
    why,
    condition,
    variables,
    after,
    forEach,
    keepOnFailure: keep_on_failure,
    keepOnDisconnect: keep_on_disconnect,
    isIndependent: independent,
    keys,
    environments: environments?.map((each, at) => ({
      name: each.name ?? String(at + 1),
      condition: each.if ?? null,
      parameters: { ...parameters, ...each.parameters },
      postCommands: each.post_commands ?? post_commands,
    })) ?? [only],
  };
}

interface Typed {
  readonly type: string;
  readonly parameters: Parameters;
}

function typeIn(rest: object): Typed | string {
  const [first, second] = Object.entries(rest) as [string, Parameters][];
  if (first === undefined) return 'a rule needs a type, such as file-rights: {…}';
  if (second !== undefined)
    return `a rule must have exactly one type, found ${first[0]} and ${second[0]}`;
  return { type: first[0], parameters: first[1] };
}

/** A unique name such as `sysctl 2`, so that a change can be traced to its rule. */
function unusedName(name: string, rules: readonly RuleDefinition[]): string {
  const isUsed = (each: string) => rules.some((rule) => rule.name === each);
  let unused = name;
  for (let number = 2; isUsed(unused); number++) unused = `${name} ${number}`;
  return unused;
}

function misplaced({ path, message }: DefinitionProblem, keys: readonly PropertyKey[]) {
  return { problem: { path: [...keys, ...path], message } };
}
