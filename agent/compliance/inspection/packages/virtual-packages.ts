import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import { fieldOf, stanzasOf } from '@/agent/collectors/debian/stanza';
import { AppError } from '@/common/base/errors';
import type { RunCommandDeps } from '../../applying/run-command';
import { createFileReader, type FileReader } from '../../files/file-reader';
import { createSimulatedProviders, type ProviderReader } from './simulated-providers';

interface ProviderDeps extends Pick<RunCommandDeps, 'run'> {
  readonly root: string;
}

const QUERY_MS = 60_000;
const APT_LISTS = '/var/lib/apt/lists';

/** Without an index, a real package looks virtual too. */
export async function hasAptIndex(files: FileReader): Promise<boolean> {
  return (await files.names(APT_LISTS)).some((file) => file.includes('_Packages'));
}

/** apt's results are cached until a package or the index changes. */
export function createProviderReader(deps: ProviderDeps): ProviderReader {
  const known = new Map<string, { stamp: string; provider: string | undefined }>();
  const simulated = createSimulatedProviders(deps.root, deps.run);
  return async (name, manager, action) => {
    if (manager !== 'apt') return simulated(name, manager, action);
    // apt-get never removes a provider.
    if (action === 'remove') return undefined;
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
      return (await hasAptIndex(createFileReader(root))) && (await isRealPackage(name, run))
        ? undefined
        : fieldOf(stanza, 'Package');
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
