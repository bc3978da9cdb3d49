/** An absent epoch or revision is empty. */
export interface DebVersion {
  readonly epoch: string;
  readonly upstream: string;
  readonly revision: string;
}

export function parseDebVersion(version: string): DebVersion {
  const [, epoch = '', rest = ''] = /^(?:(\d+):)?(.*)$/s.exec(version) ?? [];
  const hyphen = rest.lastIndexOf('-');
  if (hyphen === -1) return { epoch, upstream: rest, revision: '' };
  return { epoch, upstream: rest.slice(0, hyphen), revision: rest.slice(hyphen + 1) };
}

/**
 * Compares Debian versions by epoch, upstream version and revision; see deb-version(7).
 * @returns a negative number, zero or a positive number, as a sort comparator
 */
export function compareDebVersions(a: string | DebVersion, b: string | DebVersion): number {
  if (a === b) return 0;
  const left = typeof a === 'string' ? parseDebVersion(a) : a;
  const right = typeof b === 'string' ? parseDebVersion(b) : b;
  return (
    compareParts(left.epoch, right.epoch) ||
    compareParts(left.upstream, right.upstream) ||
    compareParts(left.revision, right.revision)
  );
}

/** Splits into text and a number without leading zeros: `1.010a` gives (``, 1), (`.`, 10), (`a`, ``). */
const RUNS = /(\D*)0*(\d*)/g;

function compareParts(a: string, b: string): number {
  const [left, right] = [[...a.matchAll(RUNS)], [...b.matchAll(RUNS)]];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const [, text = '', digits = ''] = left[at] ?? [];
    const [, otherText = '', otherDigits = ''] = right[at] ?? [];
    // Numbers can have any length, so they are compared by length and then by digit.
    const order =
      compareText(text, otherText) ||
      digits.length - otherDigits.length ||
      compareText(digits, otherDigits);
    if (order !== 0) return order;
  }
  return 0;
}

function compareText(a: string, b: string): number {
  for (let at = 0; at < Math.max(a.length, b.length); at++) {
    const order = weightOf(a[at]) - weightOf(b[at]);
    if (order !== 0) return order;
  }
  return 0;
}

/** Sort order: tilde, end of string, letters, other characters. */
function weightOf(character: string | undefined): number {
  if (character === undefined) return 0;
  if (character === '~') return -1;
  return character.charCodeAt(0) + (/[A-Za-z]/.test(character) ? 0 : 256);
}
