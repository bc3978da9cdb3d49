import { createHash } from 'node:crypto';
import { collectorsOf } from '@/agent/monitoring/expression/collectors-of';
import type { DefinitionFile, PackFileValidator } from '@/agent/packs/pack-tree';
import { schemaError } from '@/agent/packs/schema-error';
import { errorOf, withLocation } from '@/agent/packs/with-location';
import { AppError } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import {
  type ComplianceDefinition,
  type RuleDefinition,
  type RuleEnvironment,
  readCompliance,
} from '@/common/compliance/read-compliance';
import type { Language } from '@/common/expression/parser';
import { createProgram, type Program } from '@/common/expression/program';
import { type CompiledCommand, compileCommands } from './compiled-command';
import { type CompiledParameters, compileRuleParameters } from './compiled-parameters';
import type { RuleType } from './define-rule-type';
import { asTyped, withItemRoot } from './for-each';
import { findRuleType, RULE_TYPE_NAMES } from './rule-types';

/** A rule file with compiled expressions. */
export interface CompiledRules {
  /** `linux.passwd`: the pack and the file. */
  readonly id: string;
  readonly file: DefinitionFile;
  readonly definition: ComplianceDefinition;
  readonly condition: Program | null;
  readonly rules: readonly CompiledRule[];
  /** The collectors that it reads from. */
  readonly collectors: ReadonlySet<string>;
  /** Set for a generator whose result changes when a member drains. */
  readonly listsMembers?: boolean;
  /** Set for a generator whose result may change when a node is revoked. */
  readonly readsMembers?: boolean;
  /** For a generator: the services whose members its template has listed so far. */
  readonly services?: ReadonlySet<string>;
}

export interface CompiledRule {
  readonly definition: Pick<
    RuleDefinition,
    'name' | 'title' | 'why' | 'after' | 'keepOnFailure' | 'keepOnDisconnect' | 'isIndependent'
  >;
  readonly type: RuleType;
  /** A generator's output path, as defined. */
  readonly target?: string;
  /** The services that a generator says its command restarts. */
  readonly restarts?: readonly string[] | undefined;
  /** Changes when the rule does, not when it moves in its file. */
  readonly version: string;
  readonly condition: Program | null;
  readonly forEach?: Program | undefined;
  readonly variables: readonly (readonly [name: string, value: Program])[];
  readonly environments: readonly CompiledEnvironment[];
}

export interface CompiledEnvironment extends Pick<RuleEnvironment, 'name' | 'postCommands'> {
  readonly condition: Program | null;
  readonly parameters: CompiledParameters;
  /** Its `postCommands`, if any of them has a reference. */
  readonly commands?: readonly CompiledCommand[] | undefined;
  /** Constant parameters, parsed by the rule type. */
  readonly wanted?: unknown;
}

const VERSION_LENGTH = 12;

/** @throws {AppError} INVALID with the file, line and cause */
export function compileRules(file: DefinitionFile, language: Language): CompiledRules {
  const definition = readCompliance(file);
  if ('problem' in definition) {
    const { path, message } = definition.problem;
    throw new AppError('INVALID', `${file.at(path)}: ${message}`);
  }
  const conditionKey = 'verify_if' in Object(file.document) ? 'verify_if' : 'if';
  const condition = compileCondition(file, [conditionKey], definition.condition, language);
  const rules = definition.rules.map((rule) => compileRule(file, rule, language));
  const programs = [condition, ...rules.flatMap(programsOf)].filter((each) => each !== null);
  return {
    id: `${file.pack}.${file.name}`,
    file,
    definition,
    condition,
    rules,
    collectors: new Set(programs.flatMap(({ tree }) => collectorsOf(tree))),
  };
}

export function runsOncePerZone({ type, environments }: CompiledRule): boolean {
  return (
    type.name === 'command' &&
    environments.some(
      ({ parameters }) => parameters.written?.parameters.once_per_zone !== undefined,
    )
  );
}

/** The pack loader's validator for rule files. */
export function validateRules(language: Language): PackFileValidator {
  return (file) => errorOf(() => compileRules(file, language));
}

function compileRule(
  file: DefinitionFile,
  definition: RuleDefinition,
  plain: Language,
): CompiledRule {
  const { forEach = null } = definition;
  const language = forEach === null ? plain : withItemRoot(plain);
  // The title is only a label and does not affect the version.
  const { keys, title: _title, ...versioned } = definition;
  const type = findRuleType(definition.type);
  if (type === undefined) {
    const hint = didYouMean(definition.type, RULE_TYPE_NAMES);
    throw new AppError(
      'INVALID',
      `${file.at(keys)}: unknown rule type ${definition.type}; ${hint}`,
    );
  }
  const variables = Object.entries(definition.variables).map(([name, text]) => {
    const place = [...keys, 'variables', name];
    return [name, withLocation(file, place, () => createProgram(text, language))] as const;
  });
  const list = compileCondition(file, [...keys, 'for_each'], forEach, plain);
  return {
    definition,
    type,
    version: createHash('sha256')
      .update(JSON.stringify(versioned))
      .digest('hex')
      .slice(0, VERSION_LENGTH),
    condition: compileCondition(file, [...keys, 'if'], definition.condition, language),
    forEach: list === null ? undefined : asTyped(list, file, keys),
    variables,
    environments: definition.environments.map((each, at) => {
      const place = [...keys, 'environments', at];
      const parameters = withLocation(file, [...keys, 'parameters'], () => ({
        ...compileRuleParameters(each.parameters, language, forEach !== null),
        written: { parameters: each.parameters, variables: definition.variables },
      }));
      // Templated values are validated when the rule runs.
      if (parameters.programs.length === 0) requireForm(file, keys, type, each.parameters);
      const condition = compileCondition(file, [...place, 'if'], each.condition, language);
      const wanted = parameters.isFixed ? type.parameters.parse(each.parameters) : undefined;
      const { name, postCommands } = each;
      const commands = compileCommands(postCommands, language);
      return { name, postCommands, commands, condition, parameters, wanted };
    }),
  };
}

function compileCondition(
  file: DefinitionFile,
  keys: readonly PropertyKey[],
  text: string | null,
  language: Language,
): Program | null {
  return text === null ? null : withLocation(file, keys, () => createProgram(text, language));
}

function requireForm(
  file: DefinitionFile,
  keys: readonly PropertyKey[],
  type: RuleType,
  parameters: unknown,
): void {
  const at = (path: readonly PropertyKey[]) => {
    const isTyped = file.at([...keys, 'parameters']) !== file.at(keys);
    return file.at([...keys, isTyped ? 'parameters' : type.name, ...path]);
  };
  const fault = schemaError(type.parameters, parameters, at, type.name);
  if (fault !== undefined) throw new AppError('INVALID', fault);
}

function programsOf({
  condition,
  forEach,
  variables,
  environments,
}: CompiledRule): (Program | null)[] {
  return [
    condition,
    forEach ?? null,
    ...variables.map(([, program]) => program),
    ...environments.flatMap((each) => [
      each.condition,
      ...each.parameters.programs,
      ...(each.commands ?? []).flatMap(({ programs }) => programs),
    ]),
  ];
}
