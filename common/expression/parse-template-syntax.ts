import { nearest } from '@/common/base/nearest';
import { ITEM, TESTS } from './functions/template';
import { isMethodName } from './methods/method-table';
import { parseArguments } from './parse-arguments';
import type { Parser } from './parser';
import { createPath } from './path';
import type { CallNode, Node, ReferenceNode, TextNode } from './syntax';
import { isForeign } from './token-reader';

/** Template extensions to the expression syntax. */

const LOWER: ReadonlyMap<string, boolean | null> = new Map([
  ['true', true],
  ['false', false],
  ['none', null],
]);

const KEYWORDS: ReadonlySet<string> = new Set(['if', 'else', 'in', 'is', 'and', 'or', 'not']);

interface Word {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Parses a variable whose name has been consumed. */
export function parseVariable({ reader }: Parser, { text, start, end }: Word): Node {
  const constant = LOWER.get(text);
  if (constant !== undefined) {
    return reader.node({ kind: 'literal', value: constant, start, end });
  }
  if (KEYWORDS.has(text) || isForeign(text)) {
    throw reader.problem(`expected a value, found ${text}.`, { start, end });
  }
  return reader.node({
    kind: 'reference',
    paths: [createPath(text, [])],
    otherwise: undefined,
    start,
    end,
  });
}

/**
 * Parses `.name` after the dot, or the original OpsBro's equivalent `.get_name()`.
 * @returns `undefined` for a method call
 */
export function parseAttribute(parser: Parser, receiver: Node): Node | undefined {
  const { reader } = parser;
  const token = reader.peek();
  if (token.kind !== 'name') throw reader.unexpected('a variable name');
  const name = token.text;
  const call = /^\s*\((\s*\))?/.exec(reader.source.slice(token.end, token.end + 40));
  const isGetter = call?.[1] !== undefined && /^get_\w/.test(name);
  if (call !== null && !isGetter) {
    if (isMethodName(name)) return undefined;
    throw reader.problem(`unknown method ${name}.`, token);
  }
  reader.next();
  if (isGetter) reader.expectOperator('(', 'after the name');
  const { end } = isGetter ? reader.expectOperator(')', 'after it') : token;
  const key = isGetter ? name.slice('get_'.length) : name;
  return itemOf(parser, receiver, { kind: 'literal', value: key, start: token.start, end }, end);
}

/** Lookup by key or index; missing if absent. */
export function itemOf({ reader }: Parser, container: Node, index: Node, end: number): Node {
  const { start } = container;
  const path = longerPath(container, index);
  if (path !== undefined) return reader.node({ ...path, start, end });
  return reader.node(callOf(ITEM, [container, index], { start, end }));
}

/** Joins `a.b` and `a['b']` into one path, so that only that value is looked up. */
function longerPath(container: Node, index: Node): ReferenceNode | undefined {
  if (container.kind !== 'reference' || index.kind !== 'literal') return undefined;
  const { value } = index;
  const isKey = typeof value === 'string' && value !== '*';
  if (!isKey && typeof value !== 'number') return undefined;
  const [{ root, segments }] = container.paths;
  if (container.otherwise !== undefined || container.paths.length > 1) return undefined;
  return { ...container, paths: [createPath(root, [...segments, String(value)])] };
}

/** Parses `| name` or `| name(…)` after the pipe. */
export function parseFilter(parser: Parser, operand: Node): Node {
  const { reader, language } = parser;
  const token = reader.peek();
  if (token.kind !== 'name') throw reader.unexpected('a filter name');
  const filter = language.filters?.get(token.text) ?? language.functions.get(token.text);
  if (filter === undefined) {
    const near = nearest(token.text, language.filters?.keys() ?? []);
    const hint = near === undefined ? 'See docs/reference/templates.md.' : `Did you mean ${near}?`;
    throw reader.problem(`unknown filter ${token.text}. ${hint}`, token);
  }
  reader.next();
  const given = reader.takeOperator('(')
    ? parseArguments(parser)
    : { positional: [], named: [], end: token.end };
  const span = { start: operand.start, end: given.end };
  return reader.node({
    ...callOf(filter, [operand, ...given.positional], span),
    named: given.named,
  });
}

/** Parses the test after `is`, such as `defined` or `not none`. */
export function parseTest(parser: Parser, subject: Node, operand: () => Node): Node {
  const { reader } = parser;
  const isNot = reader.takeName('not');
  const token = reader.peek();
  const word = reader.source.slice(token.start, token.end);
  const test = TESTS.get(word.toLowerCase());
  if (token.kind !== 'name' || test === undefined) {
    throw reader.unexpected(`one of ${[...TESTS.keys()].join(', ')}`);
  }
  reader.next();
  const given = test.parameters.length > 1 ? [operand()] : [];
  const span = { start: subject.start, end: (given[0] ?? token).end };
  const node = reader.node(callOf(test, [subject, ...given], span));
  return isNot ? reader.node({ kind: 'not', operand: node, ...span }) : node;
}

/** `a ~ b`: string concatenation. */
export function concatenated(left: Node, right: Node): TextNode {
  return { kind: 'text', parts: [left, right], start: left.start, end: right.end };
}

function callOf(
  called: CallNode['function'],
  positional: readonly Node[],
  span: { readonly start: number; readonly end: number },
): CallNode {
  return { kind: 'call', function: called, positional, named: [], ...span };
}
