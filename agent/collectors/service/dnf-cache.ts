import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import type { Host } from '../host';

export function dnfCacheFolder(host: Host): string {
  return host.exists('/var/cache/libdnf5') ? '/var/cache/libdnf5' : '/var/cache/dnf';
}

/**
 * dnf writes locks and logs even for a query, which must neither change the host nor block an
 * installation. This provides a private directory that links to the system's cached metadata.
 */
export async function withDnfCache<Value>(
  host: Host,
  work: (options: readonly string[]) => Promise<Value>,
): Promise<Value> {
  const cache = dnfCacheFolder(host);
  const directory = await mkdtemp(`${tmpdir()}/opsbro-dnf-`).catch(() =>
    mkdtemp('/dev/shm/opsbro-dnf-'),
  );
  try {
    for (const name of host.list(cache).filter((each) => /(?:-[\da-f]{16}|\.solvx?)$/.test(each))) {
      await symlink(`${cache}/${name}`, `${directory}/${name}`);
    }
    return await work(
      ['cachedir', 'system_cachedir', 'logdir'].map((name) => `--setopt=${name}=${directory}`),
    );
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
