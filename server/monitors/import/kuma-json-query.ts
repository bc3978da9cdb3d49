import { parseJson } from '@/common/base/json';
import type { ExportRow } from './export-row';

const NAME = String.raw`[\p{L}_][\p{L}\d_]*|\x60[^\x60]+\x60`;
const LITERAL = String.raw`"[^"\\]*"|'[^'\\]*'|-?\d+(?:\.\d+)?|true|false`;
/** A name, an index, or a filter such as `[name = "db"]`. */
const STEP = new RegExp(
  String.raw`^(?:\.(${NAME}|"[^"\\]+")|\[(\d+)\]|\[\s*(${NAME})\s*=\s*(${LITERAL})\s*\])`,
  'u',
);
const COMPARISON = new RegExp(String.raw`^(.*?)\s*(!=|[<>]=?|=)\s*(${LITERAL})$`);

/**
 * Converts the JSONata queries that have an exact equivalent: a path, its `$count()`, or a
 * comparison of either that is expected to be true.
 * @throws {Error} for any other query
 */
export function kumaAssertions(row: ExportRow, notes: string[]): string[] {
  const query = row.text('json_path').trim();
  const operator = row.text('json_path_operator') || '==';
  const expected = row.text('expected_value');
  const [, left, compared, literal] = COMPARISON.exec(query) ?? [];
  const assertions =
    left !== undefined && operator === '==' && expected === 'true'
      ? assertionsOf(left, compared ?? '', literal ?? '')
      : assertionsOf(query, operator.replace('==', '='), writtenValue(expected, operator));
  if (/^[^"']/.test(literal ?? '')) notes.push('The compared value may now also be in quotes.');
  if (query.startsWith('$count(')) notes.push('It is down unless the counted value is a list.');
  if (assertions !== undefined) return assertions;
  throw new Error(
    `its JSON query has no equivalent (${query.slice(0, 100)} ${operator}). Add an HTTP monitor with a JSON assertion`,
  );
}

/** Kuma compares as text, as an unquoted value does: `1` equals both 1 and "1". */
function writtenValue(expected: string, operator: string): string {
  const value = parseJson(expected);
  const isConstant = ['number', 'boolean'].includes(typeof value) && String(value) === expected;
  return isConstant || /[<>]/.test(operator) ? expected : JSON.stringify(expected);
}

function assertionsOf(query: string, operator: string, value: string): string[] | undefined {
  const [, counted] = /^\$count\((.*)\)$/.exec(query) ?? [];
  const steps = stepsOf(counted?.trim() ?? query);
  if (steps === undefined || !/^(?:!?=|[<>]=?)$/.test(operator)) return undefined;
  const comparison = `${operator} ${value}`;
  if (counted !== undefined) return countAssertions(steps, comparison);
  const path = pathOf(steps);
  // Kuma fails if a filter selects several values, even if each is as expected.
  const single = steps.some(isFilter) ? [`count(${path}) = 1`] : [];
  if (operator !== '!=') return [`${path} ${comparison}`, ...single];
  // It also fails on null, a list or an object, although they differ from the value.
  const unequal = [value, 'null', '[]', '{}'].map((other) => `${path} != ${other}`);
  return [...unequal, `count($[?$${steps.join('')}.*]) = 0`, ...single];
}

/** Kuma counts across all matches, and treats any other value as a list of one. */
function countAssertions(steps: readonly string[], comparison: string): string[] {
  const path = pathOf(steps);
  if (!steps.some(isFilter)) return [`${path}.length ${comparison}`];
  return isFilter(steps.at(-1))
    ? [`count(${path}) ${comparison}`, `${pathOf(steps.slice(0, -1))}.length >= 0`]
    : [`count(${path}[*]) ${comparison}`, `${path}.length >= 0`];
}

/** The JSONPath segments of a JSONata path. */
function stepsOf(query: string): string[] | undefined {
  let rest = query.startsWith('$') ? query.slice(1) : `.${query}`;
  const steps: string[] = [];
  while (rest !== '') {
    const [step, name, index, key = '', literal] = STEP.exec(rest) ?? [];
    if (step === undefined) return undefined;
    if (name !== undefined) steps.push(keyOf(name));
    else if (index !== undefined) steps.push(`[${index}]`);
    else addFilter(steps, `@${keyOf(key)} == ${literal}`);
    rest = rest.slice(step.length);
  }
  // Without a path, Kuma also compares a response that is not JSON.
  return steps.length === 0 ? undefined : steps;
}

/** A second filter narrows the first. In JSONPath, it would select children of the matches. */
function addFilter(steps: string[], condition: string): void {
  const start = isFilter(steps.at(-1)) ? `${steps.pop()?.slice(0, -1)} && ` : '[?';
  steps.push(`${start}${condition}]`);
}

function isFilter(step = ''): boolean {
  return step.startsWith('[?');
}

function pathOf(steps: readonly string[]): string {
  return `$${steps.join('')}`.replace(/^\$\./, '');
}

function keyOf(name: string): string {
  return /^[`"]/.test(name) ? `[${JSON.stringify(name.slice(1, -1))}]` : `.${name}`;
}
