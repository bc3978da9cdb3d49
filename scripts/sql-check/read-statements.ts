import { globSync } from 'node:fs';
import * as ast from 'typescript/ast';
import { type Derived, deriveTexts } from './derive-texts';
import type { Exceptions } from './exceptions';
import { type Expectations, expectationsOf } from './expectations';
import { strayLiterals, untakenBranches } from './omissions';
import { descendants, Source } from './source';
import { Underivable } from './unknown';

export interface Problem {
  /** `file:line` */
  readonly place: string;
  readonly message: string;
}

export interface Statement extends Expectations {
  /** The call that runs it, as `file:line`. */
  readonly place: string;
  /** The calls that supply parts of its text, innermost first. */
  readonly callers: readonly string[];
  readonly text: string;
}

export interface Reading {
  readonly statements: readonly Statement[];
  /** SQL that could not be read. */
  readonly problems: readonly Problem[];
}

/** These declare `Sql` and `Session`. */
const INTERFACES = ['server/db/database.ts', 'server/db/connection.ts'];
const METHOD = /^(query|script|\$(query|execute)Raw(Unsafe)?)$/;

export function serverFiles(directory: string): string[] {
  return globSync('server/**/*.ts', { cwd: directory, exclude: ['server/db/generated/**'] }).sort();
}

/** Finds the raw SQL in these files without running them. */
export function readStatements(
  directory: string,
  paths: readonly string[],
  exceptions: Exceptions,
): Reading {
  using source = new Source(directory, paths);
  const derived: Derived[] = [];
  const problems: Problem[] = [];
  const excused = new Set<string>();
  for (const method of sqlMethods(source)) {
    const result = derive(method, source);
    if (Array.isArray(result)) derived.push(...result);
    else if (source.pathOf(method) in exceptions) excused.add(source.pathOf(method));
    else problems.push(result);
  }
  for (const place of new Set(Object.keys(exceptions)).difference(excused))
    problems.push({ place, message: 'This file needs no exception. Remove it from EXCEPTIONS.' });
  const statements = derived.flatMap(({ path, texts }) => {
    const [place = '', ...callers] = path.toReversed().map((call) => source.placeOf(call));
    const expectations = expectationsOf(path, source);
    return texts.map((text) => ({ place, callers, text, ...expectations }));
  });
  const texts = statements.map(({ text }) => text);
  const visited = new Set(derived.flatMap((one) => [...one.visited]));
  problems.push(...strayLiterals(texts, source), ...untakenBranches(visited, source));
  return { statements, problems };
}

function sqlMethods(source: Source): ast.PropertyAccessExpression[] {
  return source.files
    .filter(({ text }) => /\.(query|script|\$(query|execute)Raw)/.test(text))
    .flatMap((file) => descendants(file).filter(ast.isPropertyAccessExpression))
    .filter((method) => METHOD.test(method.name.text) && !keepsItsName(method))
    .filter(({ name }) => {
      if (name.text.startsWith('$')) return true;
      const declaration = source.declarationOf(name);
      return declaration !== undefined && INTERFACES.includes(source.pathOf(declaration));
    });
}

/** `{ query: sql.query }` is an `Sql` again, whose calls are found. */
function keepsItsName({ name, parent }: ast.PropertyAccessExpression): boolean {
  return ast.isPropertyAssignment(parent) && parent.name.getText() === name.text;
}

function derive(method: ast.PropertyAccessExpression, source: Source): Derived[] | Problem {
  const place = source.placeOf(method);
  const call = method.parent;
  if (method.name.text.startsWith('$') || !ast.isCallExpression(call) || call.expression !== method)
    return { place, message: 'This SQL cannot be checked. Call sql.query with its text.' };
  try {
    return deriveTexts([call], source);
  } catch (error) {
    if (!(error instanceof Underivable))
      throw new Error(`Failed to read ${place}`, { cause: error });
    const [code] = error.origin.getText().split('\n');
    return {
      place,
      message: `Cannot derive the statement, because of \`${code}\` at ${source.placeOf(error.origin)}. Pass values as parameters, and build the text from constants, conditions and lists.`,
    };
  }
}
