import type { Program } from '@/common/expression/program';
import { childrenOf, type Node } from '@/common/expression/syntax';
import { collectorsOf } from './collectors-of';

/**
 * The collectors that decide the values of some expressions, besides parameters and the item.
 * Null if the values can change with anything else, such as the time or the host.
 */
export type Inputs = readonly string[] | null;

/** The same object for as long as expressions see the same values of this collector. */
export type CollectorMark = (collector: string) => object;

export function inputsOf(programs: readonly (Program | null)[]): Inputs {
  const trees = programs.flatMap((program) => program?.tree ?? []);
  return trees.some(isVolatile) ? null : [...new Set(trees.flatMap(collectorsOf))];
}

/** A change of parameters reloads the definitions. */
const STABLE_ROOTS: ReadonlySet<string> = new Set(['collector', 'parameters', 'variables', 'item']);

function isVolatile(node: Node): boolean {
  if (node.kind === 'call' && node.function.needs !== undefined && !node.function.isConstant)
    return true;
  const paths = node.kind === 'reference' ? node.paths : [];
  return (
    paths.some(
      ({ root, segments }) =>
        !STABLE_ROOTS.has(root) ||
        (root === 'item' && /^(?:seen_seconds|last_ok)$/.test(`${segments[0]}`)),
    ) || childrenOf(node).some(isVolatile)
  );
}

/**
 * Records the state of these inputs. Call it before evaluating.
 * @returns a test of whether they are still the same
 */
export function watchInputs(inputs: Inputs, markOf: CollectorMark | undefined): () => boolean {
  if (inputs === null || markOf === undefined) return isNever;
  const marks = inputs.map((name) => markOf(name));
  return () => inputs.every((name, at) => markOf(name) === marks[at]);
}

export function isNever(): boolean {
  return false;
}
