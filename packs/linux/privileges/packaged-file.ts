import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import type { Host } from '@/agent/collectors/host';
import { packageDatabase } from '../package-database';

const LISTS = '/var/lib/dpkg/info';
/** The time from unpacking a file to the end of its package's scripts, in a large upgrade. */
const INSTALLATION_MS = 10 * 60_000;

/** Whether a file was last changed by the installation of its package. */
export function isFromPackage(host: Host, path: string): boolean {
  const changedMs = host.changedMs?.(path) ?? Number.NaN;
  const isConcurrent = (file: string): boolean =>
    Math.abs((host.modifiedMs(file) ?? Number.NaN) - changedMs) < INSTALLATION_MS;
  const database = packageDatabase(host);
  if (database === undefined) return false;
  if (database !== STATUS_FILE)
    return (
      /^\/(?:s?bin|usr(?!\/local))\//.test(path) && [database, `${database}-wal`].some(isConcurrent)
    );
  // A package may list /bin/su, which is installed as /usr/bin/su.
  const names = [path, path.replace(/^\/usr/, '')];
  return host
    .list(LISTS)
    .map((name) => `${LISTS}/${name}`)
    .filter((list) => list.endsWith('.list') && isConcurrent(list))
    .some((list) => names.some((name) => host.tryText(list)?.includes(`\n${name}\n`)));
}
