import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { HOUR_MS } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { MANAGERS } from '../package-managers';
import type { RunCommandDeps } from '../run-command';
import { packageCommand } from './package-command';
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
const DATABASES = [
  '/lib/apk/db/installed',
  '/var/lib/pacman/local',
  ...['/var/lib/rpm', '/usr/lib/sysimage/rpm'].flatMap((directory) =>
    ['rpmdb.sqlite', 'Packages', 'Packages.db'].map((name) => `${directory}/${name}`),
  ),
];

/** For managers other than apt. A compliant result is cached for an hour, or until a package changes. */
export function createSimulatedProviders(root: string, run: Run): ProviderReader {
  const known = new Map<string, { stamp: string; provider: string | undefined }>();
  return async (name, manager, action) => {
    if (action === 'remove' && ['pacman', 'rpm-ostree'].includes(manager)) return undefined;
    const files = await Promise.all(
      DATABASES.map((path) => stat(join(root, path)).catch(() => undefined)),
    );
    const stamp = `${Math.floor(systemClock.nowMs() / HOUR_MS)} ${files.map((file) => file?.mtimeMs)}`;
    const key = `${action} ${name}`;
    if (known.get(key)?.stamp === stamp) return known.get(key)?.provider;
    const provider = await findProvider(name, manager, action, run);
    if ((provider === undefined) === (action === 'remove')) known.set(key, { stamp, provider });
    return provider;
  };
}

async function findProvider(
  name: string,
  managerName: string,
  action: Action,
  run: Run,
): Promise<string | undefined> {
  const end = await run([...(QUERIES[managerName] ?? RPM_QUERY), name], QUERY_MS);
  const provider = end.is === 'ended' && end.code === 0 ? /\S+/.exec(end.stdout)?.[0] : undefined;
  const manager = MANAGERS.find((each) => each.name === managerName);
  const request = { action, packages: [name], version: undefined, allowed: [] };
  const simulation = manager && packageCommand(manager, request)?.simulation;
  if (provider === undefined || simulation === undefined) return provider;
  const found = await simulate(simulation, () => run(simulation.offlineWords, QUERY_MS));
  // A command that would fail is no evidence of compliance.
  const isFailed = typeof found === 'string';
  const isUsed =
    action === 'remove'
      ? isFailed || found.removes.length > 0
      : !isFailed && !found.installs.includes(name);
  return isUsed ? provider : undefined;
}
