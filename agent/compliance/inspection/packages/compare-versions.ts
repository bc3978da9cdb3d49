import { compareDebVersions, parseDebVersion } from '@/common/base/package-versions/deb-version';

/**
 * Compares package versions in Debian's order, which rpm and pacman share except in rare cases.
 * @param wanted the revision or epoch is ignored if this omits it
 * @returns a negative number if `found` is older
 */
export function compareVersions(found: string, wanted: string): number {
  const { epoch, upstream, revision } = parseDebVersion(found);
  const other = parseDebVersion(wanted);
  const comparable = {
    epoch: wanted.includes(':') ? epoch : '',
    upstream,
    revision: other.revision === '' ? '' : revision,
  };
  return compareDebVersions(comparable, other);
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
      )
      // A part with a leading zero is compared digit by digit: 4.09 is older than 4.5.
      .replace(/(?<=\.)0\d+/g, (part) => [...part].join('_'));
  return compareVersions(toDebian(found), toDebian(wanted));
}
