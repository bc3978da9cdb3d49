import type { Host } from '@/agent/collectors/host';
import { dnfCacheFolder } from '@/agent/collectors/service/dnf-cache';
import { type Freshness, newestMs, pathsIn, REFRESH_COMMAND } from './list-freshness';

const TIMERS = ['dnf-makecache', 'dnf5-makecache', 'dnf-automatic', 'dnf5-automatic'].map(
  (name) => `/etc/systemd/system/timers.target.wants/${name}.timer`,
);

/** @param enabled repository IDs. A disabled repository leaves its cache behind. */
export function dnfFreshness(host: Host, enabled: readonly string[]): Freshness {
  const timesOf = (ids: readonly string[]) => ids.flatMap((id) => cacheOf(host, id)?.atMs ?? []);
  const frozen = frozenRepositories(host);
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
function frozenRepositories(host: Host): string[] {
  return pathsIn(host, '/etc/yum.repos.d')
    .flatMap((path) => (host.tryText(path) ?? '').split(/^\[/m))
    .filter((section) => /^metadata_expire *= *(?:-1|never|(?:[7-9]|\d\d+)d) *$/m.test(section))
    .map((section) => section.slice(0, section.indexOf(']')));
}
