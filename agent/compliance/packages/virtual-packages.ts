import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import { fieldOf, stanzasOf } from '@/agent/collectors/debian/stanza';
import { AppError } from '@/common/base/errors';
import type { RunCommandDeps } from '../run-command';

interface ProviderDeps extends Pick<RunCommandDeps, 'run'> {
  readonly root: string;
}

const QUERY_MS = 60_000;
const APT_LISTS = '/var/lib/apt/lists';
const RPM_QUERY = ['rpm', '-q', '--queryformat', '%{NAME}\n', '--whatprovides'];
const QUERIES: Readonly<Record<string, readonly string[]>> = {
  apk: ['apk', 'info', '--installed'],
  pacman: ['pacman', '-Qq'],
};

/** apt's results are cached until a package or the index changes. */
export function createProviderReader(
  deps: ProviderDeps,
): (name: string, manager: string) => Promise<string | undefined> {
  const known = new Map<string, { stamp: string; provider: string | undefined }>();
  return async (name, manager) => {
    if (manager !== 'apt') {
      const end = await deps.run([...(QUERIES[manager] ?? RPM_QUERY), name], QUERY_MS);
      return end.is === 'ended' && end.code === 0 ? /\S+/.exec(end.stdout)?.[0] : undefined;
    }
    const [status, lists] = await Promise.all(
      [STATUS_FILE, APT_LISTS].map((path) => stat(join(deps.root, path)).catch(() => undefined)),
    );
    if (status === undefined) return undefined;
    const stamp = `${status.mtimeMs} ${status.size} ${lists?.mtimeMs}`;
    if (known.get(name)?.stamp !== stamp)
      known.set(name, { stamp, provider: await aptProvider(name, deps) });
    return known.get(name)?.provider;
  };
}

async function aptProvider(name: string, { root, run }: ProviderDeps): Promise<string | undefined> {
  for await (const stanza of stanzasOf(createReadStream(join(root, STATUS_FILE)))) {
    const provided = fieldOf(stanza, 'Provides')
      ?.replace(/\(.*?\)/g, '')
      .split(/[\s,]+/);
    if (
      provided?.includes(name) &&
      / (?:installed|triggers-\w+)$/.test(fieldOf(stanza, 'Status') ?? '')
    )
      return (await isRealPackage(name, run)) ? undefined : fieldOf(stanza, 'Package');
  }
  return undefined;
}

/** systemd-cron provides cron, but a rule that names cron means the real package. */
async function isRealPackage(name: string, run: ProviderDeps['run']): Promise<boolean> {
  // Neither writes apt's cache. The first is quick, but needs an existing cache that has the name.
  const inMemory = ['-o', 'Dir::Cache::pkgcache=', '-o', 'Dir::Cache::srcpkgcache='];
  for (const options of [['--no-generate'], inMemory]) {
    const end = await run(['apt-cache', ...options, 'policy', name], QUERY_MS);
    if (end.is === 'ended' && end.code === 0 && end.stdout.startsWith(`${name}:`))
      return !end.stdout.includes('Candidate: (none)');
  }
  throw new AppError(
    'INVALID',
    `"apt-cache policy ${name}" failed, so the package may not be virtual`,
  );
}
