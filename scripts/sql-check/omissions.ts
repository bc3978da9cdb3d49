// Looks for SQL that the derived statements lack, so that a gap in the evaluator fails the check.
import * as ast from 'typescript/ast';
import type { Problem } from './read-statements';
import { descendants, type Source } from './source';

const NAMES_TABLE = /\b(FROM|JOIN|INTO|UPDATE|TRUNCATE)\s+"\w+"/;

/** Literals that name a table, but are part of no statement. */
export function strayLiterals(texts: readonly string[], source: Source): Problem[] {
  const all = texts.join('\0');
  return source.files
    .filter(({ text }) => NAMES_TABLE.test(text))
    .flatMap((file) => descendants(file).filter(isText))
    .filter(({ text }) => NAMES_TABLE.test(text) && !all.includes(text))
    .map((node) => ({
      place: source.placeOf(node),
      message: 'This SQL is part of no checked statement. Pass it to sql.query, or remove it.',
    }));
}

/** Branches of the evaluated code that could add text, but that no statement took. */
export function untakenBranches(visited: ReadonlySet<ast.Node>, source: Source): Problem[] {
  const mayAddText = (node: ast.Node) =>
    !ast.isThrowStatement(node) &&
    descendants(node).some((part) => isText(part) || ast.isCallExpression(part));
  return [...visited]
    .filter((node) => source.isOwn(node))
    .flatMap(branchesOf)
    .filter((branch) => !visited.has(branch) && mayAddText(branch))
    .map((branch) => ({
      place: source.placeOf(branch),
      message:
        'No checked statement takes this branch. Remove it if it is unused, or simplify its condition.',
    }));
}

function branchesOf(node: ast.Node): readonly ast.Node[] {
  if (ast.isBlock(node)) return node.statements;
  if (ast.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
  if (ast.isBinaryExpression(node)) return [node.right];
  if (ast.isForOfStatement(node)) return [node.statement];
  if (ast.isIfStatement(node)) return [node.thenStatement, node.elseStatement ?? []].flat();
  if (!ast.isSwitchStatement(node)) return [];
  return node.caseBlock.clauses.flatMap((clause) => [...clause.statements]);
}

function isText(node: ast.Node): node is ast.Node & { readonly text: string } {
  return (
    ast.isStringLiteral(node) ||
    ast.isNoSubstitutionTemplateLiteral(node) ||
    ast.isTemplateHead(node) ||
    ast.isTemplateMiddle(node) ||
    ast.isTemplateTail(node)
  );
}
