import type { Host } from '@/agent/collectors/host';
import { withDnfCache } from '@/agent/collectors/service/dnf-cache';
import { LISTING_BYTES_MAX, truncationOf } from '@/agent/collectors/service/program-output';

export type Update = {
  readonly name: string;
  readonly installed: string;
  readonly candidate: string;
  readonly security: boolean;
};

export interface QueriedUpdates {
  readonly updates: readonly Update[];
  /** Absent if the package manager does not identify security updates. */
  readonly security?: number;
}

export type Query = (...words: string[]) => Promise<string>;

/** The returned function throws if the command fails, so a failure never means "no updates". */
export function queryOn(host: Host, signal: AbortSignal): Query {
  return async (...words) => {
    // dnf and zypper can need more memory than the agent's service may use.
    const exit = await host.run(words, {
      timeoutMs: 50_000,
      signal,
      isPrivileged: true,
      outputBytesMax: LISTING_BYTES_MAX,
    });
    if (exit.is === 'failed') throw new Error(`${words[0]} failed: ${exit.reason}`);
    const truncation = truncationOf(exit.stdout, LISTING_BYTES_MAX);
    if (truncation !== undefined) throw new Error(`${words[0]} failed: ${truncation}`);
    // apk only warns about a missing index.
    if (exit.code === 0 && !/^WARNING: (?:opening|Ignoring)/m.test(exit.stderr)) return exit.stdout;
    throw new Error(`${words[0]} failed: ${(exit.stderr || exit.stdout).trim().slice(-300)}`);
  };
}

export async function apkUpdates(query: Query): Promise<QueriedUpdates> {
  const text = await query('apk', '--no-network', 'version', '-l', '<');
  return { updates: updatesIn(text, /^(\S+)-([^\s-]+-r\d+)\s*< (\S+)/gm) };
}

export async function zypperUpdates(query: Query): Promise<QueriedUpdates> {
  // In read-only mode libzypp takes no lock, so the query cannot block an installation.
  const text = await query(
    'env',
    'ZYPP_READONLY_HACK=1',
    'zypper',
    '--non-interactive',
    '--no-refresh',
    'list-updates',
  );
  return { updates: updatesIn(text, /^v +\|[^|]*\| (\S+) +\| (\S+) +\| (\S+)/gm) };
}

export function dnfUpdates(host: Host, query: Query): Promise<QueriedUpdates> {
  return withDnfCache(host, async (options) => {
    const upgrades = async (filter: string) =>
      versionsIn(
        await query(
          'dnf',
          '--quiet',
          '--cacheonly',
          '--setopt=*.skip_if_unavailable=0',
          ...options,
          'repoquery',
          '--upgrades',
          filter,
          '--queryformat',
          '%{name} %{evr}\n',
        ),
      );
    const candidates = await upgrades('--latest-limit=1');
    if (candidates.size === 0) return { updates: [], security: 0 };
    const security = await upgrades('--security');
    const installed = versionsIn(
      await query('rpm', '-qa', '--queryformat', '%{name} %{evr}\n', ...candidates.keys()),
    );
    const updates = [...candidates].map(([name, candidate]) => ({
      name,
      installed: installed.get(name) ?? '',
      candidate,
      security: security.has(name),
    }));
    return { updates, security: security.size };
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
