import type { BacktestRequest } from '@/common/alerting/alert-query';
import { AppError } from '@/common/base/errors';
import { type Json, parseJson } from '@/common/base/json';
import type { PackDescriptor } from '@/common/base/pack-descriptor';
import { parameterMismatch } from '@/common/base/parameter';
import { ExpressionError } from '@/common/expression/errors';
import { FUNCTIONS, functionTable } from '@/common/expression/function-table';
import { fromJson } from '@/common/expression/json';
import { createPath, type Path } from '@/common/expression/path';
import { pathsOf } from '@/common/expression/paths-of';
import { createProgram, type Program, usesHistory } from '@/common/expression/program';
import { ROOTS, type RootScope, treeScope } from '@/common/expression/scope';
import { childrenOf, type Node } from '@/common/expression/syntax';
import type { CheckType } from '@/common/monitoring/check-definition';
import type { CheckDescriptor } from '@/common/monitoring/check-status';
import type { CheckPrograms } from '@/common/monitoring/evaluate-check';
import { withItemRoot } from '@/common/monitoring/listed-items';

/** A check that can be evaluated against stored samples. */
export interface CandidateCheck {
  readonly programs: CheckPrograms;
  /** The collector branch that `for_each` lists; null without items. */
  readonly list: Path | null;
  readonly parameters: RootScope;
  /** The collector values it reads, such as `memory.phys_used`. */
  readonly reads: readonly Path[];
  /** Those that it tests with `is_missing`, because some hosts lack them. */
  readonly optionalReads: readonly Path[];
}

/** The reason a check cannot be backtested. */
export interface Unavailable {
  readonly problem: string;
}

const LANGUAGE = withItemRoot({ functions: functionTable(FUNCTIONS), roots: ROOTS });

/**
 * A node's check definition with the proposed parameter values.
 * @param pack with the node's effective values
 * @throws {AppError} INVALID for an invalid parameter value
 */
export function candidateCheck(
  descriptor: CheckDescriptor,
  pack: PackDescriptor,
  changes: BacktestRequest['parameters'],
): CandidateCheck | Unavailable {
  const parameters = treeScope(fromJson(valuesOf(pack, changes)));
  if (descriptor.way !== 'evaluated') {
    return { problem: 'only the state of plugin and passive checks is stored' };
  }
  try {
    const programs = compile(descriptor);
    const written = [programs.criticalIf, programs.warningIf, programs.recoverIf];
    const all = [...programs.variables.map(([, program]) => program), ...written].filter(
      (program) => program !== null,
    );
    const asking = all.find(({ needsHost }) => needsHost);
    if (asking !== undefined) {
      return { problem: `“${asking.text}” queries the host, and the results are not stored` };
    }
    if (all.some(usesHistory)) return { problem: 'only the agent stores its usual ranges' };
    const paths = all.flatMap(({ tree }) => pathsOf(tree));
    const [strange] = paths.filter(({ root }) => root === 'configuration');
    if (strange !== undefined) {
      return { problem: `configuration.${strange.below} is not stored` };
    }
    const reads = paths.filter(({ root }) => root === 'collector');
    const forEach = descriptor.expressions.find(({ key }) => key === 'for_each')?.text;
    const optionalReads = all.flatMap(({ tree }) => testedPaths(tree));
    const check = { programs, parameters, optionalReads };
    if (forEach === undefined) return { ...check, list: null, reads };
    const [list] = pathsOf(createProgram(forEach, LANGUAGE).tree);
    if (list?.root !== 'collector') return { problem: 'the list of its items is not stored' };
    const fields = paths
      .filter(({ root, below }) => root === 'item' && below !== 'name')
      .map(({ segments }) => createPath('collector', [...list.segments, '*', ...segments]));
    return { ...check, list, reads: [...reads, ...fields] };
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return { problem: `failed to parse its expressions: ${error.sentence}` };
  }
}

function testedPaths(node: Node): Path[] {
  if (node.kind !== 'call' || node.function.name !== 'is_missing')
    return childrenOf(node).flatMap(testedPaths);
  return pathsOf(node).filter(({ root }) => root === 'collector');
}

/** Compiles the conditions and their variables, omitting output and applicability expressions. */
function compile({ expressions, summary }: CheckDescriptor): CheckPrograms {
  const texts = new Map(expressions.map(({ key, text }) => [key, text]));
  const optional = (key: string) => {
    const text = texts.get(key);
    return text === undefined ? null : createProgram(text, LANGUAGE);
  };
  const criticalIf = optional('critical_if');
  const warningIf = optional('warning_if');
  const recoverIf = optional('recover_if');
  const variables: (readonly [name: string, value: Program])[] = [];
  const wanted = new Set([criticalIf, warningIf, recoverIf].flatMap(variablesOf));
  // A variable can refer only to earlier ones.
  for (const [key, text] of [...texts].reverse()) {
    const name = key.startsWith('variables.') ? key.slice('variables.'.length) : '';
    if (!wanted.has(name)) continue;
    const program = createProgram(text, LANGUAGE);
    for (const used of variablesOf(program)) wanted.add(used);
    variables.unshift([name, program]);
  }
  const outputs = { ok: null, warning: null, critical: null };
  const source: CheckType = {
    kind: 'evaluated',
    criticalIf: null,
    warningIf: null,
    recoverIf: null,
    unknownIfMissing: true,
    outputs: { ...outputs, areExpressions: false },
  };
  return {
    definition: { summary, source },
    variables,
    criticalIf,
    warningIf,
    unknownIf: null,
    recoverIf,
    outputs: { ...outputs, unknown: null },
  };
}

function variablesOf(program: Program | null): readonly string[] {
  if (program === null) return [];
  const named = pathsOf(program.tree).filter(({ root }) => root === 'variables');
  return named.map(({ segments: [name = ''] }) => name);
}

function valuesOf(pack: PackDescriptor, changes: BacktestRequest['parameters']): Json {
  const strange = Object.keys(changes).find((name) =>
    pack.parameters.every((parameter) => parameter.name !== name),
  );
  if (strange !== undefined) {
    throw new AppError('INVALID', `The pack ${pack.name} has no parameter ${strange}.`);
  }
  const values = pack.parameters
    .filter(({ isSecret }) => !isSecret)
    .map(({ name, type, value }): [string, Json] => {
      const wanted = changes[name];
      if (wanted === undefined)
        return [name, type === 'string' ? value : (parseJson(value) as Json)];
      const expected = parameterMismatch({ type }, wanted);
      if (expected === undefined) return [name, wanted];
      throw new AppError('INVALID', `${name}: expected ${expected}.`);
    });
  return Object.fromEntries(values);
}
