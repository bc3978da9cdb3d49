import type { EvaluationContext } from '@/common/expression/frame';
import { toJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import type { Language } from '@/common/expression/parser';
import type { Program } from '@/common/expression/program';
import { textOf } from '@/common/expression/show';
import { createTemplate } from '@/common/expression/template';
import {
  Dict,
  type HashKey,
  isList,
  Missing,
  Numeral,
  type Value,
} from '@/common/expression/values';
import type { WrittenRule } from '@/common/node/secret-commands';
import { compileCommandParameter } from './compiled-command';

/** A rule's parameters. Any string may contain `{{…}}`. */
export interface CompiledParameters {
  readonly programs: readonly Program[];
  /** There are no templates, so the values are the same on every run. */
  readonly isFixed?: boolean;
  /** Set for all parameters of a rule. */
  readonly written?: WrittenRule;
  /** @returns a missing value if any reference is missing; a promise if the host is queried */
  fill(around: EvaluationContext): unknown;
}

/** The parameters of rule types that are commands. */
const COMMAND_KEYS = ['run', 'probe', 'check'];

/**
 * A rule's parameters. In a command, the arguments are separated before references are filled.
 * @throws {ExpressionError} for an invalid reference
 */
export function compileRuleParameters(
  parameters: Readonly<Record<string, unknown>>,
  language: Language,
  keepsLists: boolean,
): CompiledParameters {
  return compileFields(parameters, (key, value) => {
    const command = COMMAND_KEYS.includes(key)
      ? compileCommandParameter(value, language)
      : undefined;
    return command ?? compileParameters(value, language, keepsLists);
  });
}

/**
 * @param keepsLists a string that is only a reference to a list or mapping gives that value, not its text
 * @throws {ExpressionError} for an invalid reference
 */
export function compileParameters(
  value: unknown,
  language: Language,
  keepsLists = false,
): CompiledParameters {
  if (typeof value === 'string' && value.includes('{{')) {
    const template = createTemplate(value, language);
    const whole = template.programs.find(({ text }) => keepsLists && text === value);
    return {
      programs: template.programs,
      fill(around) {
        const found = whole?.evaluate(around) ?? null;
        if (found instanceof Dict) return toJson(withTypedText(found), new Meter());
        return isList(found)
          ? found.map((each) => textOf(each, new Meter()))
          : template.fill(around);
      },
    };
  }
  if (value === null || typeof value !== 'object')
    return { programs: [], isFixed: true, fill: () => value };
  return compileFields(value, (_, each) => compileParameters(each, language, keepsLists));
}

function compileFields(
  value: object,
  compileField: (key: string, value: unknown) => CompiledParameters,
): CompiledParameters {
  const inner = Object.entries(value).map(([key, each]) => [key, compileField(key, each)] as const);
  const isFixed = inner.every(([, each]) => each.isFixed);
  if (isFixed) return { programs: [], isFixed, fill: () => value };
  return {
    programs: inner.flatMap(([, each]) => each.programs),
    fill(around) {
      const filled = inner.map(([key, each]) => [key, each.fill(around)] as const);
      const missing = filled.find(([, each]) => each instanceof Missing)?.[1];
      if (missing !== undefined) return missing;
      return Array.isArray(value) ? filled.map(([, each]) => each) : Object.fromEntries(filled);
    },
  };
}

/** A rule type reads `8.10` as a number where it expects one, but cannot restore it from 8.1. */
function withTypedText({ entries }: Dict): Dict {
  const typed = [...entries].map(([hash, [key, value]]): [HashKey, [Value, Value]] => [
    hash,
    [key, value instanceof Numeral ? value.text : value],
  ]);
  return new Dict(new Map(typed));
}
