import type { EvaluationContext } from '@/common/expression/frame';
import type { Path } from '@/common/expression/path';
import { pathsOf } from '@/common/expression/paths-of';
import type { Program } from '@/common/expression/program';
import type { Node } from '@/common/expression/syntax';
import { type Value, WholeFloat } from '@/common/expression/values';
import type { CheckResult } from './check';

const VALUES_MAX = 3;
const ORDER_OPERATORS: readonly string[] = ['<', '<=', '>', '>='];

type Scope = EvaluationContext['scope'];

/**
 * The output of a failing check without an output template: its summary and the numbers that its
 * condition reads. Strings are omitted, because they may be confidential.
 * @returns for example, `Order queue: queued is 96 (threshold 95)`
 */
export function defaultOutput(
  summary: string,
  state: CheckResult['state'],
  { tree }: Program,
  { scope }: EvaluationContext,
): string {
  const { measured, threshold } = splitThreshold(tree, scope);
  const values = pathsOf(measured).flatMap((path) => {
    const shown = numberText(scope.lookup(path));
    return shown === undefined ? [] : `${nameOf(path)} is ${shown}`;
  });
  if (values.length === 0) return `${summary}: the ${state} condition is met`;
  const limit = threshold === undefined ? '' : ` (threshold ${threshold})`;
  return `${summary}: ${[...new Set(values)].slice(0, VALUES_MAX).join(', ')}${limit}`;
}

/** A threshold is named only if one value is compared with it directly, and so has its unit. */
function splitThreshold(tree: Node, scope: Scope): { measured: Node; threshold?: string } {
  if (tree.kind !== 'compare' || tree.first.kind !== 'reference') return { measured: tree };
  const [only, ...others] = tree.rest;
  const isSimple = only && others.length === 0 && ORDER_OPERATORS.includes(only.operator);
  const threshold = isSimple ? numberText(limitOf(only.operand, scope)) : undefined;
  return threshold === undefined ? { measured: tree } : { measured: tree.first, threshold };
}

function limitOf(node: Node, scope: Scope): Value {
  if (node.kind === 'literal') return node.value;
  const isParameter = node.kind === 'reference' && node.paths[0].root === 'parameters';
  return isParameter ? scope.lookup(node.paths[0]) : null;
}

/** `collector.memory.phys_used` is `memory phys used`. */
function nameOf({ segments }: Path): string {
  return segments
    .slice(-2)
    .map((segment) => (segment.includes('/') ? segment : segment.replaceAll('_', ' ')))
    .join(' ');
}

function numberText(value: Value): string | undefined {
  const number = value instanceof WholeFloat ? value.number : value;
  if (typeof number !== 'number') return undefined;
  return String(
    Math.abs(number) >= 1_000 ? Number(number.toFixed(2)) : Number(number.toPrecision(6)),
  );
}
