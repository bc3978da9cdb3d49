import { messageOf } from '@/common/base/errors';
import { type JsonAssertion, parseJsonAssertion } from './json-assertion';
import { jsonPathProblem } from './json-path';

const OPERATORS = 'expected one of the operators =, !=, <, <=, > and >=';

/** The syntax of other tools, which would be read as a key that no response has. */
const FOREIGN_PATHS: readonly (readonly [RegExp, string])[] = [
  [/^\[BODY\]/, 'expected a path without [BODY], such as status'],
  [
    /^(?:len|length|count|has|size|keys|sum|min|max|exists|not|\$\w+)\(|\(\)|\s\||\|\s*length/,
    'expected a path without functions or pipes; for the size of a list, write items.length',
  ],
  [/\[\]/, 'expected an index or * in the brackets, such as items[*].status'],
  [
    /\[(?:\s*[@$][.[]|[^\]]*[=<>]|[-\d:]*(?:\+|\d\.)\d|[-\d]*:[-\d]*:[a-z])/,
    "expected an index, a slice or a filter such as [?@.name=='db'] in the brackets",
  ],
  [/\[\s*\(/, 'expected an index or a filter in the brackets; the last entry is items[-1]'],
  [/^\/[^.[]+\/[^.[]+$/, 'expected dots between keys, such as db.status'],
  [/(?:~|\s[*^$])$/, OPERATORS],
];
const WORD_OPERATOR =
  /:\s|\s(?:contains|in|is|not|and|or|eq|ne|lt|gt|equals|matches|like|exists|&&)(?:\s|$)/i;
/** As literal values, these would make `=` always false and `!=` always true. */
const FOREIGN_VALUE = /^[!=]=*(?:[~<>]|\s*(?:(?:pat|any)\(|[^\s"'].*\s(?:and|or)\s.*[=<>]))/i;

/** Why an assertion cannot be evaluated as its author means it. Loads the JSONPath library. */
export function jsonAssertionProblem(text: string): string | undefined {
  try {
    const problem = problemOf(parseJsonAssertion(text));
    return problem && `${problem} (in ${text.slice(0, 100)})`;
  } catch (error) {
    return messageOf(error);
  }
}

function problemOf({ place, query, comparison }: JsonAssertion): string | undefined {
  const unquoted = place.replace(/(?<=^|[.[(,=\s])(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')/g, '_');
  if (unquoted.split('[').length !== unquoted.split(']').length || /(?:^|\.)["']/.test(unquoted))
    return 'expected a closing bracket or quote';
  const keys = unquoted.replace(/\[(?:[^[\]]*,)?\s*\?.*\]/s, '[_]');
  const foreign =
    FOREIGN_PATHS.find(([pattern]) => pattern.test(keys))?.[1] ??
    (comparison === '' && WORD_OPERATOR.test(keys) ? OPERATORS : undefined);
  if (foreign !== undefined) return `${foreign}; quote a key that is spelled so`;
  if (FOREIGN_VALUE.test(comparison))
    return `${OPERATORS}, then one value; quote a value that is spelled so`;
  const problem = query === undefined ? undefined : jsonPathProblem(query);
  return problem && `expected a JSONPath such as checks[?@.name=='db'].status: ${problem}`;
}
