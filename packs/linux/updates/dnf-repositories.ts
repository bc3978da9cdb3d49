import type { Host } from '@/agent/collectors/host';
import { dnfCacheFolder } from '@/agent/collectors/service/dnf-cache';
import { type Freshness, newestMs, pathsIn, REFRESH_COMMAND } from './list-freshness';

const TIMERS = ['dnf-makecache', 'dnf5-makecache', 'dnf-automatic', 'dnf5-automatic'].map(
  (name) => `/etc/systemd/system/timers.target.wants/${name}.timer`,
);

/** In rising order of precedence; see dnf5.conf(5). */
const REPOSITORY_FOLDERS = [
  '/usr/share/dnf5/repos.d',
  '/etc/distro.repos.d',
  '/etc/yum/repos.d',
  '/etc/yum.repos.d',
];
const OVERRIDE_FOLDERS = ['/usr/share/dnf5/repos.override.d', '/etc/dnf/repos.override.d'];
const UNIT_SECONDS: Readonly<Record<string, number>> = { m: 60, h: 3_600, d: 86_400 };
const FROZEN_SECONDS = 7 * 86_400;

/** @param enabled repository IDs. A disabled repository leaves its cache behind. */
export function dnfFreshness(host: Host, enabled: readonly string[]): Freshness {
  const timesOf = (ids: readonly string[]) => ids.flatMap((id) => cacheOf(host, id)?.atMs ?? []);
  const frozen = frozenRepositories(host, enabled);
  const changing = timesOf(enabled.filter((id) => !frozen.includes(id)));
  const times = changing.length > 0 ? changing : timesOf(enabled);
  return {
    refreshedMs: times.length === 0 ? undefined : Math.min(...times),
    isScheduled: TIMERS.some((path) => host.exists(path)),
    command: REFRESH_COMMAND,
  };
}

export function hasAdvisories(host: Host, id: string): boolean {
  const folder = cacheOf(host, id)?.folder;
  return (
    folder !== undefined && /type="updateinfo/.test(host.tryText(`${folder}/repomd.xml`) ?? '')
  );
}

/** dnf touches the primary file of an unchanged repository. A changed URL leaves an old folder. */
function cacheOf(host: Host, id: string): { folder: string; atMs: number } | undefined {
  const cache = dnfCacheFolder(host);
  return host
    .list(cache)
    .filter((name) => name.replace(/-[\da-f]{16}$/, '') === id)
    .map((name) => `${cache}/${name}/repodata`)
    .map((folder) => ({ folder, atMs: newestMs(host, pathsIn(host, folder)) ?? 0 }))
    .filter(({ atMs }) => atMs > 0)
    .sort((a, b) => b.atMs - a.atMs)[0];
}

/** dnf refreshes these rarely or never by design, as with Fedora's release repository. */
function frozenRepositories(host: Host, ids: readonly string[]): string[] {
  const settings = [REPOSITORY_FOLDERS, OVERRIDE_FOLDERS]
    .flatMap((folders) => repositoryFiles(host, folders))
    .flatMap((path) => (host.tryText(path) ?? '').split(/^\[/m).slice(1))
    .flatMap((section) => {
      const expiry = /^metadata_expire\s*=\s*(\S+)/m.exec(section)?.[1]?.toLowerCase();
      // The section of an override is a glob.
      const pattern = section
        .slice(0, section.indexOf(']'))
        .replace(/[^\w*?]/g, '\\$&')
        .replaceAll('*', '.*')
        .replaceAll('?', '.');
      return expiry === undefined ? [] : { pattern: new RegExp(`^${pattern}$`), expiry };
    });
  return ids.filter((id) => {
    const expiry = settings.findLast(({ pattern }) => pattern.test(id))?.expiry ?? '';
    const seconds = Number.parseFloat(expiry) * (UNIT_SECONDS[expiry.slice(-1)] ?? 1);
    return expiry === 'never' || seconds === -1 || seconds >= FROZEN_SECONDS;
  });
}

/** Sorted by name. A file masks those of the same name in earlier folders. */
function repositoryFiles(host: Host, folders: readonly string[]): string[] {
  const paths = new Map(
    folders.flatMap((folder) =>
      host.list(folder).map((name) => [name, `${folder}/${name}`] as const),
    ),
  );
  return [...paths.keys()]
    .filter((name) => name.endsWith('.repo'))
    .sort()
    .flatMap((name) => paths.get(name) ?? []);
}
