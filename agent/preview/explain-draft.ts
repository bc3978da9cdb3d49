import { listItems } from '@/agent/monitoring/checks/run-items';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { checkScope } from '@/agent/monitoring/roles/check-scope';
import { CHECKS_ROOT } from '@/agent/monitoring/roles/compiled-role';
import type { Draft } from '@/agent/packs/pack-store';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { readYaml } from '@/agent/packs/yaml-text';
import { AppError } from '@/common/base/errors';
import { createProgram, type Program } from '@/common/expression/program';
import { Missing } from '@/common/expression/values';
import type { CheckExplanationPart, CheckReport } from '@/common/monitoring/check-report';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import { itemScope, withItemRoot } from '@/common/monitoring/listed-items';
import type { PackFileChange } from '@/common/packs/pack-revision';

export interface ExplainDraftDeps {
  /** Can read the agent's data, but not the host. */
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  readonly checks: () => readonly CheckReport[];
}

interface Written {
  /** `critical_if`, `variables.used`, `rules.0.if`. */
  readonly key: string;
  readonly name: string;
  readonly isVariable: boolean;
  readonly program: Program;
}

const PARTS_MAX = 64;
const KEY_LENGTH = 80;

/**
 * Evaluates and explains each expression of a draft on current data.
 * @throws {AppError} INVALID for an invalid file; CONFLICT if it has no expression
 */
export async function explainDraft(
  { path, text }: PackFileChange,
  { tree, faults }: Draft,
  { evaluator, checks }: ExplainDraftDeps,
): Promise<readonly CheckExplanationPart[]> {
  const fault = faults.find((sentence) => sentence.startsWith(`${path}:`));
  if (fault !== undefined) throw new AppError('INVALID', fault);
  const { surroundings, language: plain } = evaluator;
  // Roles may reference checks. Validation reports such a reference in any other file.
  const language = withItemRoot({ ...plain, roots: new Set([...plain.roots, CHECKS_ROOT]) });
  const written = expressionsIn(readYaml(path, text ?? '').value).map(
    ({ keys, text: expression }): Written => ({
      key: keys.join('.').slice(0, KEY_LENGTH),
      name: keys.at(-1) ?? '',
      isVariable: keys.at(-2) === 'variables',
      program: createProgram(expression, language),
    }),
  );
  if (written.length === 0) throw new AppError('CONFLICT', `${path} has no expression.`);
  const pack = tree.packs.find(({ name }) => path.startsWith(`${name}/`));
  const parameters = parameterScope(pack ?? { name: '', parameters: [] });
  const variables = written
    .filter(({ isVariable }) => isVariable)
    .map(({ name, program }) => [name, program] as const);
  const list = written.find(({ key }) => key === 'for_each')?.program;
  const items = list === undefined ? [] : await listItems(list, surroundings({ parameters }));
  const [first] = items instanceof Missing ? [] : items;
  const around = await contextOfCheck({ variables }, (scope) =>
    surroundings({
      parameters,
      variables: scope,
      ...(first && { item: itemScope(first) }),
      [CHECKS_ROOT]: checkScope(checks()),
    }),
  );
  const parts: CheckExplanationPart[] = [];
  for (const { key, program } of written.slice(0, PARTS_MAX)) {
    parts.push({ key, explanation: await program.explain(around) });
  }
  return parts;
}

/** Expressions are the values of `if`, `…_if`, `for_each` and variables in every file type. */
function expressionsIn(
  value: unknown,
  around: readonly string[] = [],
): readonly { readonly keys: readonly string[]; readonly text: string }[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]: [string, unknown]) => {
    const keys = [...around, key];
    const isExpression = /^(?:(?:\w+_)?if|for_each)$/.test(key) || around.at(-1) === 'variables';
    return isExpression && typeof inner === 'string'
      ? [{ keys, text: inner }]
      : expressionsIn(inner, keys);
  });
}
