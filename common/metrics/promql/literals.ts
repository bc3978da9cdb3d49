import type { SyntaxNode } from '@lezer/common';
import { QueryError } from '../graphite/query-error';
import { parsePromDuration } from './durations';
import { ARITHMETIC } from './operators';
import type { Milliseconds, QueryRange } from './syntax';

export function childrenOf(node: SyntaxNode): SyntaxNode[] {
  const found: SyntaxNode[] = [];
  for (let child = node.firstChild; child !== null; child = child.nextSibling) {
    if (child.name !== 'LineComment') found.push(child);
  }
  return found;
}

/** Reads a number with its sign. A duration counts in seconds. */
export function readNumber(text: string, { from, to }: SyntaxNode): number {
  const word = text.slice(from, to).toLowerCase().replaceAll(/[\s_]/g, '');
  const sign = word.startsWith('-') ? -1 : 1;
  const digits = word.replace(/^[-+]/, '');
  if (digits === 'nan') return Number.NaN;
  if (digits === 'inf') return sign * Number.POSITIVE_INFINITY;
  const value = /^0[0-7]+$/.test(digits) ? Number.parseInt(digits, 8) : Number(digits);
  if (!Number.isNaN(value)) return sign * value;
  const durationMs = parsePromDuration(digits);
  if (durationMs !== undefined) return (sign * durationMs) / 1_000;
  throw new QueryError('Expected a number', from);
}

/** Reads a duration such as `5m` or `max_of(step() * 4, 1m)`. */
export function readDuration(text: string, node: SyntaxNode): Milliseconds {
  const seconds = secondsOf(text, node, 0);
  const duration = (query: QueryRange) => checkedMs(seconds(query), node.from);
  const isConstant = !/step|range/.test(text.slice(node.from, node.to));
  return isConstant ? duration({ startMs: 0, endMs: 0, stepMs: 0 }) : duration;
}

/** @throws {QueryError} unless the seconds are a valid number of milliseconds */
export function checkedMs(seconds: number, at: number): number {
  const milliseconds = Math.round(seconds * 1_000);
  if (Math.abs(milliseconds) <= TIME_MS_MAX) return milliseconds;
  throw new QueryError('The duration or time is out of range', at);
}

/** About 290 years, as in Prometheus. */
const TIME_MS_MAX = 9.2e12;
const DEPTH_MAX = 64;

type Seconds = (query: QueryRange) => number;

function secondsOf(text: string, node: SyntaxNode, depth: number): Seconds {
  if (depth > DEPTH_MAX) throw new QueryError('The query is nested too deeply', node.from);
  const [first, second = node, third = node] = childrenOf(node);
  const read = (child: SyntaxNode) => secondsOf(text, child, depth + 1);
  const combine = (apply: (a: number, b: number) => number, a: Seconds, b: Seconds): Seconds => {
    return (query) => apply(a(query), b(query));
  };
  switch (first?.name) {
    case undefined: {
      const value = readNumber(text, node);
      return () => value;
    }
    case 'DurationStep':
      return ({ stepMs }) => stepMs / 1_000;
    case 'DurationRange':
      return ({ startMs, endMs }) => (endMs - startMs) / 1_000;
    case 'DurationMinOf':
      return combine(Math.min, read(second), read(third));
    case 'DurationMaxOf':
      return combine(Math.max, read(second), read(third));
    case 'UnaryOp': {
      const operand = read(second);
      return text[first.from] === '-' ? (query) => -operand(query) : operand;
    }
  }
  const operator = ARITHMETIC.get(text.slice(second.from, second.to));
  const left = read(first as SyntaxNode);
  return operator === undefined ? left : combine(operator, left, read(third));
}
