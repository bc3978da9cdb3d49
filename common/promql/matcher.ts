import { RE2JS } from 're2js';
import { messageOf } from '../errors';
import { QueryFault } from '../graphite/query-fault';
import { Recent } from '../recent';
import type { Matcher } from './syntax';
import type { Labels } from './vector';

const PATTERN_LENGTH_MAX = 1_024;

/** A dashboard tries the same patterns on the same labels every few seconds, which costs more than its samples. */
const PATTERNS = new Recent<string, (text: string) => boolean>(32);
const TEXTS_MAX = 10_000;

/**
 * A label that is not there is empty; regular expressions (RE2, as Prometheus has them) must match
 * the whole of it.
 * @throws {QueryFault}
 */
export function matcherOf({ label, operator, value }: Matcher): (labels: Labels) => boolean {
  const isWanted = !operator.startsWith('!');
  const test = operator.endsWith('~') ? patternOf(value) : (text: string) => text === value;
  return (labels) => test(labels[label] ?? '') === isWanted;
}

function patternOf(value: string): (text: string) => boolean {
  return PATTERNS.get(value) ?? PATTERNS.put(value, compiled(value));
}

function compiled(value: string): (text: string) => boolean {
  if (value.length > PATTERN_LENGTH_MAX) {
    throw new QueryFault(`A pattern has at most ${PATTERN_LENGTH_MAX} characters`);
  }
  try {
    const pattern = RE2JS.compile(value, RE2JS.DOTALL);
    const tried = new Map<string, boolean>();
    return (text) => {
      const known = tried.get(text);
      if (known !== undefined) return known;
      const isMatch = pattern.matches(text);
      if (tried.size < TEXTS_MAX) tried.set(text, isMatch);
      return isMatch;
    };
  } catch (error) {
    throw new QueryFault(`The pattern is wrong: ${messageOf(error)}`);
  }
}
