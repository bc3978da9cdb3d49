import type { Json } from '@/common/base/json';
import { seededRandom } from '@/common/base/random';
import type { EvaluationContext } from '@/common/expression/frame';
import { FUNCTIONS, functionTable } from '@/common/expression/function-table';
import { fromJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import type { Language } from '@/common/expression/parser';
import { createProgram } from '@/common/expression/program';
import { createRegex } from '@/common/expression/re2-regex';
import { ROOTS, scopeOf, treeScope } from '@/common/expression/scope';
import { reprOf } from '@/common/expression/show';
import { FakeClock } from '../../support/fake-clock';

export const LANGUAGE: Language = { functions: functionTable(FUNCTIONS), roots: ROOTS };

const REGEX = createRegex();

/** An evaluation context from values keyed by root. */
export function surroundings(data: Readonly<Record<string, Json>> = {}): EvaluationContext {
  const roots = Object.entries(data).map(([root, tree]) => [root, treeScope(fromJson(tree))]);
  return {
    scope: scopeOf(Object.fromEntries(roots)),
    clock: new FakeClock(),
    random: seededRandom(7),
    regex: REGEX,
  };
}

/** The result of an expression, formatted like Python's `repr`. */
export function shown(
  text: string,
  around: EvaluationContext = surroundings(),
  language: Language = LANGUAGE,
): string {
  return reprOf(createProgram(text, language).evaluate(around), new Meter());
}
