import { compareApkVersions } from './apk-version';
import { compareDebVersions, parseDebVersion } from './deb-version';
import { compareRpmVersions } from './rpm-version';

const ORDERS = { dpkg: compareDebVersions, rpm: compareRpmVersions, apk: compareApkVersions };

/** A package manager whose version order is known. */
export type OrderedManager = keyof typeof ORDERS;

export function isOrderedManager(manager: string | undefined): manager is OrderedManager {
  return manager !== undefined && Object.hasOwn(ORDERS, manager);
}

/**
 * Compares an installed version with one that a user wrote, in the package manager's order.
 * @param wanted if it omits the epoch or the revision, that part is ignored
 * @returns a negative number if `installed` is older; undefined if apk would reject either
 */
export function compareInstalled(
  manager: OrderedManager,
  installed: string,
  wanted: string,
): number | undefined {
  const [own, other] = [parseDebVersion(installed), parseDebVersion(wanted)];
  const epoch = other.epoch === '' || own.epoch === '' ? '' : `${own.epoch}:`;
  // Only Debian's upstream versions can contain a hyphen, which needs a revision after it.
  const noRevision = manager === 'dpkg' ? '-0' : '';
  const revision = other.revision === '' || own.revision === '' ? noRevision : `-${own.revision}`;
  return ORDERS[manager](epoch + own.upstream + revision, wanted);
}
