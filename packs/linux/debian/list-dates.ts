import type { Host } from '@/agent/collectors/host';
import { type Freshness, newestMs, pathsIn } from '../updates/list-freshness';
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
    command: 'apt-get update',
  };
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
