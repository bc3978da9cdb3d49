import { RE2JS } from 're2js';
import { BoundedCache } from '@/common/base/bounded-cache';
import { messageOf } from '@/common/base/errors';
import { QueryError } from '../graphite/query-error';
import { labelSpellings } from './metric-labels';
import type { Matcher } from './syntax';
import { type Labels, labelValue } from './vector';

/** Counted repetitions multiply the size of a pattern, so a longer one may have only small ones. */
const REPEATING_LENGTH_MAX = 1_024;

/**
 * Dashboards repeat the same label matches every few seconds, which costs more than reading the
 * samples.
 */
const PATTERNS = new BoundedCache<string, (text: string) => boolean>(32);
const TEXTS_MAX = 10_000;

/**
 * As in Prometheus, absent labels are empty and regular expressions (RE2) are fully anchored.
 * @throws {QueryError}
 */
export function matcherOf({ label, operator, value }: Matcher): (labels: Labels) => boolean {
  const isWanted = !operator.startsWith('!');
  const test = operator.endsWith('~') ? patternOf(value) : (text: string) => text === value;
  const [, converted = label] = labelSpellings(label);
  return (labels) => test(labelValue(labels, label) || labelValue(labels, converted)) === isWanted;
}

function patternOf(value: string): (text: string) => boolean {
  return PATTERNS.get(value) ?? PATTERNS.put(value, compiled(value));
}

function compiled(value: string): (text: string) => boolean {
  const pattern = compilePattern(value);
  const tried = new Map<string, boolean>();
  return (text) => {
    const known = tried.get(text);
    if (known !== undefined) return known;
    const isMatch = pattern.matches(text);
    if (tried.size < TEXTS_MAX) tried.set(text, isMatch);
    return isMatch;
  };
}

/** @throws {QueryError} */
export function compilePattern(value: string): RE2JS {
  if (value.length > REPEATING_LENGTH_MAX && /\)\{\d|\{(?:\d*,)?\d\d/.test(value)) {
    throw new QueryError(
      `A pattern with a large {n} repetition can have at most ${REPEATING_LENGTH_MAX} characters`,
    );
  }
  try {
    return RE2JS.compile(value, RE2JS.DOTALL);
  } catch (error) {
    throw new QueryError(`Invalid pattern: ${messageOf(error)}`);
  }
}
