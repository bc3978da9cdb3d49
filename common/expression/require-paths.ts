import { ExpressionError } from './errors';
import type { Language } from './parser';
import type { Path } from './path';
import { childrenOf, type Node } from './syntax';

/**
 * Rejects references that can never resolve, if the language knows the valid paths. At least one
 * alternative must be possible.
 * @throws {ExpressionError}
 */
export function requirePaths(text: string, node: Node, language: Language): void {
  const { pathProblem } = language;
  if (pathProblem === undefined) return;
  if (node.kind === 'reference') {
    const problem = firstProblem(node.paths, pathProblem);
    if (problem !== undefined) throw new ExpressionError(text, node, problem);
  }
  for (const child of childrenOf(node)) requirePaths(text, child, language);
}

function firstProblem(
  paths: readonly Path[],
  pathProblem: NonNullable<Language['pathProblem']>,
): string | undefined {
  const problems = paths.map(pathProblem);
  return problems.includes(undefined) ? undefined : problems[0];
}
