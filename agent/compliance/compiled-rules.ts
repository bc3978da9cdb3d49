import { createHash } from 'node:crypto';
import {
  type ComplianceDefinition,
  type RuleDefinition,
  type RuleEnvironment,
  readCompliance,
} from '@/common/domain/read-compliance';
import { AppError } from '@/common/errors';
import type { Language } from '@/common/expression/parser';
import { createProgram, type Program } from '@/common/expression/program';
import { collectorsOf } from '../expression/collectors-of';
import type { DefinitionFile, PackFileJudge } from '../packs/pack-tree';
import { faultOf, placed } from '../packs/placed';
import { meant, schemaFault } from '../packs/schema-fault';
import { type CompiledParameters, compileParameters } from './compiled-parameters';
import type { RuleType } from './define-rule-type';
import { findRuleType, RULE_TYPE_NAMES } from './rule-types';

/** A file of rules whose expressions are compiled. */
export interface CompiledRules {
  /** `linux.passwd`: the pack and the file. */
  readonly id: string;
  readonly file: DefinitionFile;
  readonly definition: ComplianceDefinition;
  readonly condition: Program | null;
  readonly rules: readonly CompiledRule[];
  /** The collectors that it reads from. */
  readonly collectors: ReadonlySet<string>;
}

export interface CompiledRule {
  readonly definition: Pick<RuleDefinition, 'name' | 'why'>;
  readonly type: RuleType;
  /** Changes when the rule does, not when it moves in its file. */
  readonly version: string;
  readonly condition: Program | null;
  readonly variables: readonly (readonly [name: string, value: Program])[];
  readonly environments: readonly CompiledEnvironment[];
}

export interface CompiledEnvironment extends Pick<RuleEnvironment, 'name' | 'postCommands'> {
  readonly condition: Program | null;
  readonly parameters: CompiledParameters;
  /** Parameters that are fixed, as their type reads them. */
  readonly wanted?: unknown;
}

const VERSION_LENGTH = 12;

/** @throws {AppError} INVALID with the file, the line and what is wrong there */
export function compileRules(file: DefinitionFile, language: Language): CompiledRules {
  const definition = readCompliance(file);
  if ('problem' in definition) {
    const { path, message } = definition.problem;
    throw new AppError('INVALID', `${file.at(path)}: ${message}`);
  }
  const conditionKey = file.root === undefined ? 'if' : 'verify_if';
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

/** What is wrong with a file of rules, for the loader of packs. */
export function judgeRules(language: Language): PackFileJudge {
  return (file) => faultOf(() => compileRules(file, language));
}

function compileRule(
  file: DefinitionFile,
  definition: RuleDefinition,
  language: Language,
): CompiledRule {
  const { keys, ...said } = definition;
  const type = findRuleType(definition.type);
  if (type === undefined) {
    const hint = meant(definition.type, RULE_TYPE_NAMES);
    throw new AppError(
      'INVALID',
      `${file.at(keys)}: no type of rules is ${definition.type}; ${hint}`,
    );
  }
  const variables = Object.entries(definition.variables).map(([name, text]) => {
    const place = [...keys, 'variables', name];
    return [name, placed(file, place, () => createProgram(text, language))] as const;
  });
  return {
    definition,
    type,
    version: createHash('sha256')
      .update(JSON.stringify(said))
      .digest('hex')
      .slice(0, VERSION_LENGTH),
    condition: compileCondition(file, [...keys, 'if'], definition.condition, language),
    variables,
    environments: definition.environments.map((each, at) => {
      const place = [...keys, 'environments', at];
      const parameters = placed(file, [...keys, 'parameters'], () =>
        compileParameters(each.parameters, language),
      );
      // What is filled in is known only when the rule runs, and judged then.
      if (parameters.programs.length === 0) requireForm(file, keys, type, each.parameters);
      const condition = compileCondition(file, [...place, 'if'], each.condition, language);
      const wanted = parameters.isFixed ? type.parameters.parse(each.parameters) : undefined;
      return { name: each.name, postCommands: each.postCommands, condition, parameters, wanted };
    }),
  };
}

function compileCondition(
  file: DefinitionFile,
  keys: readonly PropertyKey[],
  text: string | null,
  language: Language,
): Program | null {
  return text === null ? null : placed(file, keys, () => createProgram(text, language));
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
  const fault = schemaFault(type.parameters, parameters, at, type.name);
  if (fault !== undefined) throw new AppError('INVALID', fault);
}

function programsOf({ condition, variables, environments }: CompiledRule): (Program | null)[] {
  return [
    condition,
    ...variables.map(([, program]) => program),
    ...environments.flatMap((each) => [each.condition, ...each.parameters.programs]),
  ];
}
