import type { Host } from '@/agent/collectors/host';
import { REFRESH_SUCCESS_FILE } from '@/agent/collectors/service/list-refresh';
import { type Freshness, newestMs, pathsIn, REFRESH_COMMAND } from '../updates/list-freshness';
import { LISTS_FOLDER } from './package-lists';

/** `partial` changes with every attempt, even a failed one. */
const ATTEMPTS = [
  '/var/lib/apt/periodic/update-success-stamp',
  `${LISTS_FOLDER}/partial`,
  LISTS_FOLDER,
];

/**
 * A list's mtime is the mirror's, and an unchanged list is not rewritten. But whenever a repository
 * responds, apt verifies its signed Release file and resets that file's owner, which sets its ctime.
 * Copying a system sets ctimes too, so the last attempt is an upper bound.
 */
export function aptFreshness(host: Host): Freshness {
  const paths = pathsIn(host, LISTS_FOLDER);
  const signed = paths.filter(
    (path) =>
      (path.endsWith('_InRelease') || paths.includes(`${path}.gpg`)) &&
      host.readLink(path) === undefined,
  );
  const times = [newestMs(host, ATTEMPTS), ...signed.map((path) => host.changedMs?.(path))].filter(
    (time) => time !== undefined,
  );
  const expired = signed.find((path) => {
    const [, date = ''] = /^Valid-Until: (.*)$/m.exec(host.tryText(path) ?? '') ?? [];
    return Date.parse(date) < host.wallMs();
  });
  return {
    refreshedMs: times.length === 0 ? undefined : Math.min(...times),
    publishedMs: newestMs(
      host,
      paths.filter((path) => /Release$|_Packages/.test(path)),
    ),
    expired: expired?.slice(LISTS_FOLDER.length + 1),
    isScheduled: isPeriodic(host),
    unsigned: oldestUnsigned(host, paths),
    command: REFRESH_COMMAND,
  };
}

/**
 * apt leaves the files of an unsigned repository alone both when it is unchanged and when it is
 * down. Only a download, or a refresh by OpsBro, which fails on any error, shows that it responded.
 */
function oldestUnsigned(host: Host, paths: readonly string[]): Freshness['unsigned'] {
  const releases = paths.filter((path) => /_(?:In)?Release$/.test(path));
  const reachedMs = host.modifiedMs(REFRESH_SUCCESS_FILE) ?? 0;
  const found = paths
    .filter((path) => /_Packages(?:\.\w+)?$/.test(path))
    .flatMap((list) => {
      const own = releases.filter((path) => list.startsWith(path.replace(/(?:In)?Release$/, '')));
      const files = [list, ...own];
      const isSigned = own.some((path) => /InRelease$/.test(path) || paths.includes(`${path}.gpg`));
      // A link points into a local repository.
      if (isSigned || files.some((path) => host.readLink(path) !== undefined)) return [];
      const times = files.flatMap((path) => host.changedMs?.(path) ?? []);
      // The rest of the name is a path, which can contain a token.
      const name = list.slice(LISTS_FOLDER.length + 1).split('_', 1)[0] || 'on this host';
      return times.length === 0 ? [] : [{ name, respondedMs: Math.max(reachedMs, ...times) }];
    });
  return found.sort((one, other) => one.respondedMs - other.respondedMs)[0];
}

/** The last setting wins; see apt.conf(5). */
function isPeriodic(host: Host): boolean {
  const parts = pathsIn(host, '/etc/apt/apt.conf.d').filter((path) =>
    /\/[\w-]+$|\.conf$/.test(path),
  );
  const text = [...parts.sort(), '/etc/apt/apt.conf'].map((path) => host.tryText(path)).join('\n');
  const setting = (name: string) =>
    [...text.matchAll(new RegExp(`^\\s*APT::Periodic::${name}\\s+"(\\w+)"`, 'gim'))].at(-1)?.[1];
  return setting('Enable') !== '0' && (setting('Update-Package-Lists') ?? '0') !== '0';
}
