/** What dpkg puts before the end of a text (`~`), then the end itself, letters, and all else. */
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

/** `1.10a` is nothing and 1, `.` and 10, `a` and nothing. */
function stretchesOf(text: string): readonly RegExpExecArray[] {
  return [...text.matchAll(/(\D*)(\d*)/g)];
}

/** Letters by their weight, then numbers as such, in turn; see deb-version(7). */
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
 * Versions of packages in Debian's order, which that of rpm and pacman is too but for rarities.
 * @param wanted a revision or an epoch that it leaves out counts for nothing
 * @returns less than 0 where the first is older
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
