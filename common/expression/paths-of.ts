import type { Path } from './path';
import { childrenOf, type Node } from './syntax';

/** The paths that an expression references, possibly with duplicates. */
export function pathsOf(node: Node): Path[] {
  const inner = childrenOf(node).flatMap(pathsOf);
  return node.kind === 'reference' ? [...inner, ...node.paths] : inner;
}
