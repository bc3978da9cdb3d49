import * as ast from 'typescript/ast';
import { TypeFlags } from 'typescript/sync';
import { ancestors, descendants, type Source } from './source';

export interface Slice {
  /** In source order. */
  readonly statements: readonly ast.Node[];
  /** The declarations that the expressions and statements use. */
  readonly variables: ReadonlySet<ast.Node>;
}

/**
 * The statements before `call` that the `wanted` expressions depend on: those that declare one of
 * their variables or may change it, as `conditions.push(…)` does.
 */
export function sliceBefore(call: ast.Node, wanted: readonly ast.Node[], source: Source): Slice {
  const before = [call, ...ancestors(call).slice(0, -1)]
    .toReversed()
    .flatMap(({ parent, pos }) =>
      ast.isBlock(parent) ? parent.statements.filter(({ end }) => end <= pos) : [],
    );
  const variablesOf = (node: ast.Node): ast.Node[] =>
    descendants(node)
      .filter(isVariable)
      .flatMap((name) => source.declarationOf(name) ?? []);
  const variables = new Set(wanted.flatMap(variablesOf));
  const chosen = new Set<ast.Node>();
  // Iteration also visits the variables that the loop adds.
  for (const variable of variables) {
    const declaring = ancestors(variable).find((node) => before.some((one) => one === node));
    if (declaring === undefined) continue;
    const needed = mayChange(variable, source)
      ? before.filter((statement) => variablesOf(statement).includes(variable))
      : [];
    for (const statement of new Set([declaring, ...needed]).difference(chosen)) {
      chosen.add(statement);
      for (const other of variablesOf(statement)) variables.add(other);
    }
  }
  return { statements: before.filter((statement) => chosen.has(statement)), variables };
}

function mayChange(variable: ast.Node, source: Source): boolean {
  const isLet = (variable.parent.flags & ast.NodeFlags.Let) !== 0;
  return isLet || (source.typeOf(variable).flags & TypeFlags.Object) !== 0;
}

function isVariable(node: ast.Node): boolean {
  if (!ast.isIdentifier(node) || ast.isTypeNode(node.parent)) return false;
  return !ast.isPropertyAccessExpression(node.parent) || node.parent.name !== node;
}
