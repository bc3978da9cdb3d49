import { compareInstalled } from '@/common/base/package-versions/compare-installed';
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

/** Compares in apk's order, or in Debian's if apk would reject one of the versions. */
export function compareApkVersions(found: string, wanted: string): number {
  return compareInstalled('apk', found, wanted) ?? compareVersions(found, wanted);
}
