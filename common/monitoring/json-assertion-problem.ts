import { messageOf } from '@/common/base/errors';
import { type JsonAssertion, parseJsonAssertion } from './json-assertion';
import { isLargeInteger } from './json-numbers';
import { jsonPathProblem } from './json-path';
import { jsonValueProblem } from './json-value-problem';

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
  [/^#?\/|^\{|\?(?:\.|\s*$)/, 'expected only keys with dots between them, such as db.status'],
  [
    /(?:^|\.)#(?:[.(]|\s*$)/,
    'expected items.length for the size of a list, or items[*] for its entries',
  ],
  [/[“”„‘«»`\p{Cf}]/u, 'expected a path with straight quotes and no invisible characters'],
  [/(?:~|\s[*^$])$/, OPERATORS],
];
const WORD_OPERATOR =
  /:\s|\s(?:contains|in|is|not|and|or|eq|ne|lt|gt|equals|matches|like|exists|&&)(?:\s|$)/i;
/** As literal values, these would make `=` always false and `!=` always true. */
const FOREIGN_VALUE = /^[!=]=*(?:[~<>]|\s*(?:(?:pat|any)\(|[^\s"'].*\s(?:and|or)\s.*[=<>]))/i;

/**
 * The problem of an assertion that no release could evaluate. A plain path has none, because a
 * response can have any key and any text.
 */
export function jsonAssertionError(text: string): string | undefined {
  const { place, query } = parseJsonAssertion(text);
  if (query === undefined) return undefined;
  const hasSelector = /\[\s*[*?"']/.test(place);
  return hasSelector || jsonPathProblem(query) ? jsonAssertionProblem(text) : undefined;
}

/** For a path that version 0.2.0, which had no JSONPath, read differently. */
export function changedPathWarning(text: string): string | undefined {
  const { place } = parseJsonAssertion(text);
  if (place === 'count(*)')
    return 'count(*) counts the entries of the response; write count($[*]) to confirm this, or ["count(*)"] for the field that OpsBro 0.2.0 checked';
  if (!/\.\.[^.[]/.test(place) || /[*?"'(]/.test(place)) return undefined;
  const explicit = place.replace(/\.\.([^.[]+)/g, "..['$1']");
  return `${place} checks every match at any depth; write ${explicit} to confirm this, or ${place.replaceAll('..', '.')} for the one field that OpsBro 0.2.0 checked`;
}

/** Why an assertion probably does not do what its author means. Loads the JSONPath library. */
export function jsonAssertionProblem(text: string): string | undefined {
  try {
    const problem = problemOf(parseJsonAssertion(text));
    return problem && `${problem} (in ${text.slice(0, 100)})`;
  } catch (error) {
    return messageOf(error);
  }
}

function problemOf({ place, query, comparison, countedIn }: JsonAssertion): string | undefined {
  if (countedIn !== undefined && !/^[^\d"']+\d+$/.test(comparison))
    return 'expected a comparison with a number, such as count(checks[*]) > 0';
  const path = countedIn === undefined ? place : place.slice('count('.length, -1).trim();
  const problem = pathProblem(path, comparison);
  if (problem !== undefined) return problem;
  if (FOREIGN_VALUE.test(comparison))
    return `${OPERATORS}, then one value; quote a value that is spelled so`;
  const invalid = query === undefined ? undefined : jsonPathProblem(query);
  return invalid === undefined
    ? jsonValueProblem(comparison)
    : `expected a JSONPath such as checks[?@.name=='db'].status: ${invalid}`;
}

function pathProblem(place: string, comparison: string): string | undefined {
  const unquoted = place.replace(/(?<=^|[.[(,=\s])(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')/g, '_');
  if (unquoted.split('[').length !== unquoted.split(']').length || /(?:^|\.)["']/.test(unquoted))
    return 'expected a closing bracket or quote';
  const keys = unquoted.replace(/\[(?:[^[\]]*,)?\s*\?.*\]/s, '[?]');
  if (/(?:\*\]?|\[\?\]|[:,][-\d\s]*\])\.length$/.test(keys)) {
    const matches = place.slice(0, -'.length'.length);
    return `expected count(${matches}) for the number of matches, or ${matches}['length'] for a field of each`;
  }
  if (unquoted.match(/(?<=[=!]=\s*)-?\d+|\d+(?=\s*[=!]=)/g)?.some(isLargeInteger))
    return 'expected no integer beyond 2^53 in a filter, which would round it; compare it after the path';
  const foreign =
    FOREIGN_PATHS.find(([pattern]) => pattern.test(keys))?.[1] ??
    (comparison === '' && WORD_OPERATOR.test(keys) ? OPERATORS : undefined);
  return foreign && `${foreign}; quote a key that is spelled so`;
}
