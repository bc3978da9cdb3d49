/** dpkg's sort order: `~`, the end of the string, letters, then all other characters. */
function weightOf(character: string | undefined): number {
  if (character === '~') return -1;
  if (character === undefined || /\d/.test(character)) return 0;
  const code = character.codePointAt(0) ?? 0;
  return /[A-Za-z]/.test(character) ? code : code + 256;
}

function compareWords(a: string, b: string): number {
  for (let at = 0; at < Math.max(a.length, b.length); at++) {
    const order = weightOf(a[at]) - weightOf(b[at]);
    if (order !== 0) return order;
  }
  return 0;
}

/** Splits into text and number pairs: `1.10a` gives (empty, 1), (`.`, 10) and (`a`, empty). */
function stretchesOf(text: string): readonly RegExpExecArray[] {
  return [...text.matchAll(/(\D*)(\d*)/g)];
}

/** Alternately compares text by weight and digits numerically; see deb-version(7). */
function compareParts(a: string, b: string): number {
  const [left, right] = [stretchesOf(a), stretchesOf(b)];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const [, words = '', digits = ''] = left[at] ?? [];
    const [, otherWords = '', otherDigits = ''] = right[at] ?? [];
    const order = compareWords(words, otherWords) || Number(digits) - Number(otherDigits);
    if (order !== 0) return order;
  }
  return 0;
}

function partsOf(version: string): readonly [epoch: string, upstream: string, revision: string] {
  const [, epoch = '0', rest = ''] = /^(?:(\d+):)?(.*)$/s.exec(version) ?? [];
  const dash = rest.lastIndexOf('-');
  return dash === -1 ? [epoch, rest, ''] : [epoch, rest.slice(0, dash), rest.slice(dash + 1)];
}

/**
 * Compares package versions in Debian's order, which rpm and pacman share except in rare cases.
 * @param wanted the revision or epoch is ignored if this omits it
 * @returns a negative number if `found` is older
 */
export function compareVersions(found: string, wanted: string): number {
  const [epoch, upstream, revision] = partsOf(found);
  const [wantedEpoch, wantedUpstream, wantedRevision] = partsOf(wanted);
  const byEpoch = wanted.includes(':') ? compareParts(epoch, wantedEpoch) : 0;
  const byUpstream = compareParts(upstream, wantedUpstream);
  if (byEpoch !== 0 || byUpstream !== 0) return byEpoch || byUpstream;
  return wantedRevision === '' ? 0 : compareParts(revision, wantedRevision);
}

/** apk suffixes that sort after the plain version, in ascending order. */
const APK_SUFFIXES = ['cvs', 'svn', 'git', 'hg', 'p'];

/** Compares in apk's order: `1.2_rc1` < `1.2` < `1.2_p1` < `1.2a` < `1.2.1`. */
export function compareApkVersions(found: string, wanted: string): number {
  const toDebian = (version: string) =>
    version
      .replace(/_(?=alpha|beta|pre|rc)/g, '~')
      .replace(
        /_([a-z]+)/g,
        (suffix, name: string) => 'ABCDE'[APK_SUFFIXES.indexOf(name)] ?? suffix,
      );
  return compareVersions(toDebian(found), toDebian(wanted));
}
