import type { EvaluationContext } from '@/common/expression/frame';
import type { Language } from '@/common/expression/parser';
import type { Program } from '@/common/expression/program';
import { createTemplate } from '@/common/expression/template';
import { Missing } from '@/common/expression/values';

/** Parameters of a rule, with `{{…}}` in any of their texts. */
export interface CompiledParameters {
  readonly programs: readonly Program[];
  /** There is nothing to fill in: they are the same at every run. */
  readonly isFixed?: boolean;
  /** @returns a missing value when one of the references is; a promise where the machine is asked */
  fill(around: EvaluationContext): unknown;
}

/** @throws {ExpressionError} for a reference that is wrong */
export function compileParameters(value: unknown, language: Language): CompiledParameters {
  if (typeof value === 'string' && value.includes('{{')) {
    const template = createTemplate(value, language);
    return { programs: template.programs, fill: (around) => template.fill(around) };
  }
  if (value === null || typeof value !== 'object')
    return { programs: [], isFixed: true, fill: () => value };
  const inner = Object.entries(value).map(
    ([key, each]) => [key, compileParameters(each, language)] as const,
  );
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
