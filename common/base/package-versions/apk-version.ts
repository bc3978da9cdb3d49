const BEFORE_RELEASE = ['alpha', 'beta', 'pre', 'rc'];
const SUFFIXES = [...BEFORE_RELEASE, 'cvs', 'svn', 'git', 'hg', 'p'];
const FORM = new RegExp(
  String.raw`^\d+(?:\.\d+)*[a-z]?(?:_(?:${SUFFIXES.join('|')})\d*)*(?:~[\da-fA-F]+)?(?:-r\d+)?$`,
);
const PARTS = /~[\da-fA-F]+|-r\d+|_[a-z]+|\.?\d+|[a-z]/g;

/** Of two versions that agree so far, the one whose next part is later in this list is newer. */
const PART_ORDER = [
  new RegExp(`^_(?:${BEFORE_RELEASE.join('|')})$`),
  /^$/,
  /^-r/,
  /^~/,
  /^\d/,
  /^_/,
  /^[a-z]/,
  /^\./,
];

/**
 * Compares in apk's order: `1.2_rc1` < `1.2` < `1.2-r1` < `1.2_p1` < `1.2a` < `1.2.1`.
 * @returns as a sort comparator; undefined unless both are valid apk versions
 */
export function compareApkVersions(a: string, b: string): number | undefined {
  if (!FORM.test(a) || !FORM.test(b)) return undefined;
  const [left, right] = [a.match(PARTS) ?? [], b.match(PARTS) ?? []];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const [one = '', other = ''] = [left[at], right[at]];
    const order = rankOf(one) - rankOf(other) || compareParts(one, other);
    if (order !== 0) return order;
  }
  return 0;
}

function rankOf(part: string): number {
  return PART_ORDER.findIndex((form) => form.test(part));
}

/** Both have the same rank. */
function compareParts(a: string, b: string): number {
  if (a.startsWith('_')) return SUFFIXES.indexOf(a.slice(1)) - SUFFIXES.indexOf(b.slice(1));
  // A number with a leading zero is compared digit by digit: 4.09 is older than 4.5.
  const isText = [a, b].some((part) => /^(?:[a-z~]|\.0)/.test(part));
  const [one, other] = isText ? [a, b] : [numberIn(a), numberIn(b)];
  return Number(one > other) - Number(one < other);
}

function numberIn(part: string): bigint {
  return BigInt(part.replace(/^\D+/, ''));
}
