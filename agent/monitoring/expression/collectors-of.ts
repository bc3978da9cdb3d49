import { pathsOf } from '@/common/expression/paths-of';
import type { Node } from '@/common/expression/syntax';

/** The collectors that an expression reads, possibly with duplicates. */
export function collectorsOf(node: Node): string[] {
  const named = pathsOf(node).filter(({ root }) => root === 'collector');
  return named.map(({ segments: [name = ''] }) => name);
}
