import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { HOUR_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import type { RunCommandDeps } from '../../applying/run-command';
import { packageCommand } from './package-command';
import { MANAGERS } from './package-managers';
import { simulate } from './simulate-change';

type Run = RunCommandDeps['run'];
type Action = 'install' | 'remove';

/** Finds the installed package that the manager's command would use in place of a name. */
export type ProviderReader = (
  name: string,
  manager: string,
  action: Action,
) => Promise<string | undefined>;

const QUERY_MS = 60_000;
const RPM_QUERY = ['rpm', '-q', '--queryformat', '%{NAME}\n', '--whatprovides'];
const QUERIES: Readonly<Record<string, readonly string[]>> = {
  apk: ['apk', 'info', '--installed'],
  pacman: ['pacman', '-Qq'],
};
/** A missing package has the same exit code. */
const DATABASE_ERROR = /^error: /im;
const DATABASES = [
  '/lib/apk/db/installed',
  '/var/lib/pacman/local',
  ...['/var/lib/rpm', '/usr/lib/sysimage/rpm'].flatMap((directory) =>
    ['rpmdb.sqlite', 'Packages', 'Packages.db'].map((name) => `${directory}/${name}`),
  ),
];

/** For managers other than apt. Only the absence of a provider is cached, because the rest depends on the index. */
export function createSimulatedProviders(root: string, run: Run): ProviderReader {
  const unprovided = new Map<string, string>();
  const findRemovable = async (name: string, manager: string): Promise<string | undefined> => {
    if (['pacman', 'rpm-ostree'].includes(manager)) return undefined;
    const files = await Promise.all(
      DATABASES.map((path) => stat(join(root, path)).catch(() => undefined)),
    );
    const stamp = `${Math.floor(systemClock.nowMs() / HOUR_MS)} ${files.map((file) => file?.mtimeMs)}`;
    if (unprovided.get(name) === stamp) return undefined;
    const provider = await findProvider(name, manager, run);
    if (provider === undefined) unprovided.set(name, stamp);
    return provider;
  };
  return async (name, manager, action) => {
    // Without an answer a package counts as missing, which only a removal would pass.
    const provider = await (action === 'remove'
      ? findRemovable(name, manager)
      : findProvider(name, manager, run).catch(() => undefined));
    return provider && (await usesProvider(name, manager, action, run)) ? provider : undefined;
  };
}

async function findProvider(name: string, manager: string, run: Run): Promise<string | undefined> {
  const end = await run([...(QUERIES[manager] ?? RPM_QUERY), name], QUERY_MS);
  if (end.is === 'ended' && end.code === 0) return /\S+/.exec(end.stdout)?.[0];
  if (end.is === 'ended' && end.code === 1 && !DATABASE_ERROR.test(end.stderr)) return undefined;
  const reason = end.is === 'failed' ? end.reason : end.stderr.trim() || 'the query failed';
  throw new AppError('INVALID', `cannot find the provider of ${name}: ${reason}`);
}

async function usesProvider(
  name: string,
  managerName: string,
  action: Action,
  run: Run,
): Promise<boolean> {
  const manager = MANAGERS.find((each) => each.name === managerName);
  const request = { action, packages: [name], version: undefined, allowed: [] };
  const simulation = manager && packageCommand(manager, request)?.simulation;
  if (simulation === undefined) return true;
  const found = await simulate(simulation, () => run(simulation.offlineWords, QUERY_MS));
  // A command that would fail is no evidence of compliance.
  const isFailed = typeof found === 'string';
  return action === 'remove'
    ? isFailed || found.removes.length > 0
    : !isFailed && !found.installs.includes(name);
}
