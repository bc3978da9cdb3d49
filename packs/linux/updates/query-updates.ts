import type { Host } from '@/agent/collectors/host';
import { withDnfCache } from '@/agent/collectors/service/dnf-cache';
import {
  ACCEPT_UPDATES,
  checkUpdate,
  checkUpdateOfDnf5,
  DNF5,
  WITH_HELD,
} from '@/agent/collectors/service/dnf-updates';
import { LISTING_BYTES_MAX, truncationOf } from '@/agent/collectors/service/program-output';
import { dnfFreshness, hasAdvisories } from './dnf-repositories';
import { type Freshness, newestMs, pathsIn } from './list-freshness';

export type Update = {
  readonly name: string;
  readonly installed: string;
  readonly candidate: string;
  readonly security: boolean;
  /** Of the held updates, only security updates are listed. */
  readonly held?: true;
};

export interface QueriedUpdates {
  readonly updates: readonly Update[];
  /** Absent if the package manager does not identify security updates. */
  readonly security?: number;
  readonly held?: number;
  readonly freshness: Freshness;
  /** Repositories with pending updates and without advisories. */
  readonly unclassified?: string[];
}

export type Query = (...words: string[]) => Promise<string>;

/** The returned function throws if the command fails, so a failure never means "no updates". */
export function queryOn(host: Host, signal: AbortSignal): Query {
  return async (...words) => {
    const program = words[words[0] === 'sh' ? ACCEPT_UPDATES.length : 0];
    // dnf and zypper can need more memory than the agent's service may use.
    const exit = await host.run(words, {
      timeoutMs: 50_000,
      signal,
      isPrivileged: true,
      outputBytesMax: LISTING_BYTES_MAX,
    });
    if (exit.is === 'failed') throw new Error(`${program} failed: ${exit.reason}`);
    const truncation = truncationOf(exit.stdout, LISTING_BYTES_MAX);
    if (truncation !== undefined) throw new Error(`${program} failed: ${truncation}`);
    // apk only warns about a missing index.
    if (exit.code === 0 && !/^WARNING: (?:opening|Ignoring)/m.test(exit.stderr)) return exit.stdout;
    throw new Error(`${program} failed: ${(exit.stderr || exit.stdout).trim().slice(-300)}`);
  };
}

export async function apkUpdates(host: Host, query: Query): Promise<QueriedUpdates> {
  const text = await query('apk', '--no-network', 'version', '-l', '<');
  const indexes = pathsIn(host, '/var/cache/apk').filter((path) => path.includes('/APKINDEX.'));
  return {
    updates: updatesIn(text, /^(\S+)-([^\s-]+-r\d+)\s*< (\S+)/gm),
    freshness: { refreshedMs: newestMs(host, indexes), isScheduled: false, command: 'apk update' },
  };
}

export async function zypperUpdates(host: Host, query: Query): Promise<QueriedUpdates> {
  // In read-only mode libzypp takes no lock, so the query cannot block an installation.
  const text = await query(
    'env',
    'ZYPP_READONLY_HACK=1',
    'zypper',
    '--non-interactive',
    '--no-refresh',
    'list-updates',
  );
  const indexes = pathsIn(host, '/var/cache/zypp/raw').map((path) => `${path}/repodata/repomd.xml`);
  const refreshedMs = newestMs(host, indexes);
  return {
    updates: updatesIn(text, /^v +\|[^|]*\| (\S+) +\| (\S+) +\| (\S+)/gm),
    freshness: { refreshedMs, isScheduled: false, command: 'zypper refresh' },
  };
}

export function dnfUpdates(host: Host, query: Query): Promise<QueriedUpdates> {
  return withDnfCache(host, async (options) => {
    const cached = ['--quiet', '--cacheonly', '--setopt=*.skip_if_unavailable=0', ...options];
    const dnf = (...words: string[]) => query(...ACCEPT_UPDATES, 'dnf', ...cached, ...words);
    const enabled = (await dnf('repolist')).match(/^\S+/gm) ?? [];
    const freshness = dnfFreshness(host, enabled);
    const list = host.exists(DNF5) ? checkUpdateOfDnf5 : checkUpdate;
    const all = await list(dnf, ...WITH_HELD);
    if (all.size === 0) return { updates: [], security: 0, held: 0, freshness };
    const pending = await list(dnf);
    const security = await list(dnf, ...WITH_HELD, '--security');
    const held = [...all.values()].filter(({ name }) => !pending.has(name));
    const listed = [...pending.values(), ...held.filter(({ name }) => security.has(name))];
    const installed = versionsIn(
      await query('rpm', '-qa', '--queryformat', '%{name} %{evr}\n', ...all.keys()),
    );
    const updates = listed.map(({ name, version }) => ({
      name,
      installed: installed.get(name) ?? '',
      candidate: version,
      security: security.has(name),
      ...(!pending.has(name) && { held: true as const }),
    }));
    const sources = listed.flatMap(({ name, repository }) =>
      security.has(name) ? [] : repository,
    );
    return {
      updates,
      security: updates.filter((update) => update.security).length,
      held: held.length,
      freshness,
      unclassified: [...new Set(sources)].filter((id) => !hasAdvisories(host, id)),
    };
  });
}

function versionsIn(text: string): Map<string, string> {
  return new Map(
    [...text.matchAll(/^(\S+) (\S+-\S+)$/gm)].map(([, name = '', version = '']) => [name, version]),
  );
}

function updatesIn(text: string, row: RegExp): Update[] {
  return [...text.matchAll(row)].map(([, name = '', installed = '', candidate = '']) => ({
    name,
    installed,
    candidate,
    security: false,
  }));
}
