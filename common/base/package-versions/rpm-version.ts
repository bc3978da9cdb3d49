import { parseDebVersion } from './deb-version';

/** Other characters only separate these. */
const SEGMENTS = /\d+|[A-Za-z]+|[~^]/g;

/**
 * Compares RPM versions, which have the same three parts as Debian's; see rpm-version(7).
 * @returns a negative number, zero or a positive number, as a sort comparator
 */
export function compareRpmVersions(a: string, b: string): number {
  const [left, right] = [parseDebVersion(a), parseDebVersion(b)];
  return (
    compareParts(left.epoch || '0', right.epoch || '0') ||
    compareParts(left.upstream, right.upstream) ||
    Number(left.revision !== '') - Number(right.revision !== '') ||
    compareParts(left.revision, right.revision)
  );
}

function compareParts(a: string, b: string): number {
  const [left, right] = [a.match(SEGMENTS) ?? [], b.match(SEGMENTS) ?? []];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const [one = '', other = ''] = [left[at], right[at]];
    const order = rankOf(one) - rankOf(other) || compareSegments(one, other);
    if (order !== 0) return order;
  }
  return 0;
}

/** Sort order: tilde, end of the part, caret, letters, digits. */
function rankOf(segment: string): number {
  return [/^~/, /^$/, /^\^/, /^\D/, /^\d/].findIndex((form) => form.test(segment));
}

/** Both have the same rank. */
function compareSegments(a: string, b: string): number {
  const [one, other] = /^\d/.test(a) ? [BigInt(a), BigInt(b)] : [a, b];
  return Number(one > other) - Number(one < other);
}
