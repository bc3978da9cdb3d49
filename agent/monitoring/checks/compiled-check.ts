import type { DefinitionFile, PackFileValidator } from '@/agent/packs/pack-tree';
import { errorOf, withLocation } from '@/agent/packs/with-location';
import { AppError } from '@/common/base/errors';
import { ExpressionError } from '@/common/expression/errors';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { Meter } from '@/common/expression/limits';
import type { Language } from '@/common/expression/parser';
import { pathsOf } from '@/common/expression/paths-of';
import { createProgram, type Program, usesHistory } from '@/common/expression/program';
import { textOf } from '@/common/expression/show';
import { createTemplate, type Template } from '@/common/expression/template';
import { Missing } from '@/common/expression/values';
import type {
  CheckDefinition,
  CheckOutputs,
  ItemRules,
} from '@/common/monitoring/check-definition';
import { FLAP_BOUNDS } from '@/common/monitoring/check-flapping';
import type { CheckPolicy } from '@/common/monitoring/check-lifecycle';
import type { CheckTraits } from '@/common/monitoring/check-traits';
import type { CheckOutput, CheckPrograms } from '@/common/monitoring/evaluate-check';
import { withItemRoot } from '@/common/monitoring/listed-items';
import { readCheck } from '@/common/monitoring/read-check';
import { collectorsOf } from '../expression/collectors-of';
import { type Inputs, inputsOf } from '../expression/inputs';

/** A check whose expressions are compiled. */
export interface CompiledCheck extends CheckPrograms {
  /** `linux.memory`: the pack and the file. */
  readonly id: string;
  readonly file: DefinitionFile;
  readonly definition: CheckDefinition;
  /** Those of its definition and of its pack's service. */
  readonly traits: CheckTraits;
  readonly policy: CheckPolicy;
  /** Whether it applies to a node in these groups; null for all nodes. */
  readonly isFor: ((groups: ReadonlySet<string>) => boolean) | null;
  readonly condition: Program | null;
  readonly items: CompiledItems | null;
  /** The program and arguments of a plugin in the native format. */
  readonly words: readonly Template[];
  /** The collectors that it reads from, starting with those of `for_each`. */
  readonly collectors: ReadonlySet<string>;
  readonly conditionInputs: Inputs;
  /** The inputs of its result or, with `for_each`, of each item's result. */
  readonly resultInputs: Inputs;
  /** One of its expressions queries the host. */
  readonly needsHost: boolean;
  /** Its result compares a value with its past. */
  readonly usesHistory: boolean;
}

export interface CompiledItems extends Pick<ItemRules, 'whenMissing'> {
  readonly alertsOnAbsence: boolean;
  readonly list: Program;
  readonly skipIf: Program | null;
  readonly rememberIf: Program | null;
  readonly forgetIf: Program | null;
  readonly missingWarningIf: Program | null;
  readonly missingOutput: CheckOutput | null;
  /** The state of a present item depends on `{{item.remembered}}`. */
  readonly usesMemory: boolean;
}

interface CompiledOutput extends CheckOutput {
  readonly programs: readonly Program[];
}

/** A check is stale after this many intervals without a result, subject to the minimum below. */
const STALE_INTERVALS = 3;
const STALE_MS_MIN = 15_000;

/** Every expression of a check with its key in the file, in the order of their evaluation. */
export function checkExpressions(
  check: CompiledCheck,
): readonly { readonly key: string; readonly program: Program }[] {
  const written: readonly (readonly [key: string, program: Program | null])[] = [
    ['if', check.condition],
    ['for_each', check.items?.list ?? null],
    ...check.variables.map(([name, program]) => [`variables.${name}`, program] as const),
    ['skip_if', check.items?.skipIf ?? null],
    ['critical_if', check.criticalIf],
    ['warning_if', check.warningIf],
    ['unknown_if', check.unknownIf],
    ['recover_if', check.recoverIf],
    ['remember_if', check.items?.rememberIf ?? null],
  ];
  return written.flatMap(([key, program]) => (program === null ? [] : [{ key, program }]));
}

/** @throws {AppError} INVALID with the file, line and cause */
export function compileCheck(file: DefinitionFile, plain: Language): CompiledCheck {
  const definition = readCheck(file);
  if ('problem' in definition) {
    const { path, message } = definition.problem;
    throw new AppError('INVALID', `${file.at(path)}: ${message}`);
  }
  const { source } = definition;
  const language = definition.items === null ? plain : withItemRoot(plain);
  const optional = (key: string, text: string | null) => programOf(file, key, text, language);
  const isEvaluated = source.kind === 'evaluated';
  const condition = programOf(file, 'if', definition.condition, plain);
  const variables = Object.entries(definition.variables).map(
    ([name, text]) =>
      [name, withLocation(file, ['variables', name], () => createProgram(text, language))] as const,
  );
  const criticalIf = optional('critical_if', isEvaluated ? source.criticalIf : null);
  const warningIf = optional('warning_if', isEvaluated ? source.warningIf : null);
  const unknownIf = optional('unknown_if', (isEvaluated && source.unknownIf) || null);
  const recoverIf = optional('recover_if', isEvaluated ? source.recoverIf : null);
  const programs = [
    criticalIf,
    warningIf,
    unknownIf,
    recoverIf,
    ...variables.map(([, each]) => each),
  ];
  const present = [condition, ...programs].filter((program) => program !== null);
  const items = definition.items && compileItems(file, definition.items, plain, present);
  const reading = items === null ? present : [items.list, ...present];
  const outputs = outputsOf(file, isEvaluated ? source.outputs : null, language);
  const reasonCode = reasonCodeOf(file, definition.reasonCode, language);
  const hasHistory = programs.some((program) => program !== null && usesHistory(program));
  return {
    id: `${file.pack}.${file.name}`,
    file,
    definition,
    traits: withService(withDelay(definition.traits, hasHistory), file),
    reasonCode,
    policy: policyOf(definition),
    isFor: membersOf(file, definition.group),
    condition,
    items,
    variables,
    criticalIf,
    warningIf,
    unknownIf,
    recoverIf,
    outputs,
    words:
      source.kind === 'plugin' && file.root === undefined
        ? wordsOf(file, source.words, language)
        : [],
    collectors: new Set(reading.flatMap(({ tree }) => collectorsOf(tree))),
    conditionInputs: inputsOf([condition]),
    resultInputs: resultInputsOf(definition, programs, items, { ...outputs, reasonCode }),
    needsHost: present.some(({ needsHost }) => needsHost),
    usesHistory: hasHistory,
  };
}

function reasonCodeOf(
  file: DefinitionFile,
  text: string | null,
  language: Language,
): CompiledOutput | null {
  if (text === null) return null;
  return withLocation(file, ['reason_code'], () => createOutput(text, false, language));
}

function withDelay(traits: CheckTraits, isDelayed: boolean): CheckTraits {
  return isDelayed ? { ...traits, isDelayed } : traits;
}

function withService(traits: CheckTraits, { pack, service }: DefinitionFile): CheckTraits {
  if (service === undefined) return traits;
  const { units, isBuiltIn } = service;
  return { ...traits, service: pack, units, ...(isBuiltIn && { canForget: true }) };
}

function resultInputsOf(
  { source }: CheckDefinition,
  programs: readonly (Program | null)[],
  items: CompiledItems | null,
  outputs: Readonly<Record<string, CompiledOutput | null>>,
): Inputs {
  if (source.kind !== 'evaluated') return null;
  return inputsOf([
    ...programs,
    ...(items === null ? [] : [items.skipIf, items.rememberIf]),
    ...Object.values(outputs).flatMap((output) => output?.programs ?? []),
  ]);
}

function programOf(
  file: DefinitionFile,
  key: string,
  text: string | null,
  language: Language,
): Program | null {
  return text === null ? null : withLocation(file, [key], () => createProgram(text, language));
}

function compileItems(
  file: DefinitionFile,
  {
    forEach,
    skipIf,
    whenMissing,
    rememberIf,
    forgetIf,
    missingWarningIf,
    missingOutput,
  }: ItemRules,
  plain: Language,
  conditions: readonly Program[],
): CompiledItems {
  const language = withItemRoot(plain);
  return {
    list: withLocation(file, ['for_each'], () => createProgram(forEach, plain)),
    whenMissing,
    alertsOnAbsence: whenMissing === 'warning' || whenMissing === 'critical',
    skipIf: programOf(file, 'skip_if', skipIf, language),
    rememberIf: programOf(file, 'remember_if', rememberIf, language),
    forgetIf: programOf(file, 'forget_if', forgetIf, language),
    missingWarningIf: programOf(file, 'missing_warning_if', missingWarningIf, language),
    missingOutput:
      missingOutput === null
        ? null
        : withLocation(file, ['missing_output'], () =>
            createOutput(missingOutput, false, language),
          ),
    usesMemory: conditions
      .flatMap(({ tree }) => pathsOf(tree))
      .some(({ root, below }) => root === 'item' && below === 'remembered'),
  };
}

/** The pack loader's validator for check files. */
export function validateCheck(language: Language): PackFileValidator {
  return (file) => errorOf(() => compileCheck(file, language));
}

function membersOf(file: DefinitionFile, group: string | null) {
  if (group === null) return null;
  return withLocation(file, ['if_group'], () => compileGroupSet(readGroupSet(group)));
}

function policyOf({ attempts, forMs, delay, intervalMs, source }: CheckDefinition): CheckPolicy {
  const runMs = source.kind === 'plugin' ? source.timeoutMs : 0;
  const staleAfterMs =
    source.kind === 'passive'
      ? Number.POSITIVE_INFINITY
      : Math.max(STALE_MS_MIN, STALE_INTERVALS * intervalMs) + runMs;
  return { attempts, forMs, delay, staleAfterMs, ...FLAP_BOUNDS };
}

function outputsOf(file: DefinitionFile, outputs: CheckOutputs | null, language: Language) {
  const output = (state: keyof CheckPrograms['outputs']) => {
    const text = outputs?.[state] ?? null;
    if (outputs === null || text === null) return null;
    const { areExpressions } = outputs;
    return withLocation(file, [`${state}_output`], () =>
      createOutput(text, areExpressions, language),
    );
  };
  return {
    ok: output('ok'),
    warning: output('warning'),
    critical: output('critical'),
    unknown: output('unknown'),
  };
}

function wordsOf(file: DefinitionFile, words: readonly string[], language: Language): Template[] {
  return words.map((word, at) =>
    withLocation(file, ['run', at], () => createTemplate(word, language)),
  );
}

/**
 * @param isExpression true in the original's format; otherwise the text is a template
 * @throws {ExpressionError} for invalid syntax
 */
function createOutput(text: string, isExpression: boolean, language: Language): CompiledOutput {
  if (!isExpression) {
    const template = createTemplate(text, language);
    return { programs: template.programs, fill: (around) => tried(() => template.fill(around)) };
  }
  const program = createProgram(text, language);
  return {
    programs: [program],
    fill: (around) =>
      tried(() => {
        const value = program.evaluate(around);
        return value instanceof Missing ? value : textOf(value, new Meter());
      }),
  };
}

function tried(fill: () => string | Missing): string | undefined {
  try {
    const text = fill();
    return typeof text === 'string' ? text : undefined;
  } catch (error) {
    if (error instanceof ExpressionError) return undefined;
    throw error;
  }
}
