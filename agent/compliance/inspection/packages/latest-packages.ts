import type { Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { REFRESH_SUCCESS_FILE } from '@/agent/collectors/service/list-refresh';
import { truncationOf } from '@/agent/collectors/service/program-output';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import type { CommandChange } from '../../planning/change';
import type { MachineView } from '../machine-view';
import { failureOf } from '../program-answers';
import { INDEXES, type PackageIndex, type Query } from './package-candidates';
import { PACKAGE_COMMAND_MS } from './package-command';

export interface LatestPackages {
  /** By package name, the version to which the package manager would upgrade. */
  readonly newer: ReadonlyMap<string, string>;
  /** Why other packages may be outdated too. */
  readonly doubt: string | undefined;
  readonly isRefreshDue: boolean;
  /** Refreshes the index, and records if every repository has responded. */
  readonly refresh: CommandChange;
}

const DAY_MS = 86_400_000;
const QUERY_MS = 60_000;
const APT_LISTS = '/var/lib/apt/lists';
/** apk, pacman and zypper only warn about an index that they cannot read. */
const SKIPPED_INDEX =
  /^(?:WARNING: (?:opening|Ignoring)|warning: database|error:|Warning: Skipping)/m;

/**
 * Asks the package manager for upgrades, without refreshing its index.
 * @param installed versions by package name
 * @throws {AppError} INVALID for a package manager that cannot be asked
 */
export async function latestPackages(
  manager: string,
  installed: ReadonlyMap<string, string>,
  machine: MachineView,
): Promise<LatestPackages> {
  const { root } = machine;
  const index = INDEXES[manager];
  if (index === undefined)
    throw new AppError('INVALID', `latest is not supported with ${manager}; use at_least`);
  const refresh: CommandChange = {
    is: 'command',
    object: 'package index',
    words: ['sh', '-c', '"$@" && touch "$0"', join(root, REFRESH_SUCCESS_FILE), ...index.refresh],
    okCodes: 'any',
    timeoutMs: PACKAGE_COMMAND_MS,
  };
  if (installed.size === 0)
    return { newer: new Map(), doubt: undefined, isRefreshDue: false, refresh };
  const inputs = await statsIn(root, [REFRESH_SUCCESS_FILE, ...index.sources, ...index.inputs]);
  const query = queryWith(
    JSON.stringify([[...installed], inputs.map(({ ctimeMs }) => ctimeMs)]),
    machine,
  );
  try {
    await requireCache(root, index);
    const names = [...installed.keys()];
    const { newer, unavailable } = await index.candidates(names, query);
    const refreshedMs = await (manager === 'apt'
      ? aptRefreshedMs(root, query)
      : recordedMs(root, index));
    const ageMs = Math.abs(systemClock.wallMs() - refreshedMs);
    const doubt =
      ageMs > 2 * DAY_MS
        ? 'not every repository is known to have been refreshed in the last two days; refresh the package index and fix its errors'
        : unavailable && `no repository offers ${unavailable}`;
    return { newer, doubt, isRefreshDue: ageMs > DAY_MS, refresh };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { newer: new Map(), doubt: error.message, isRefreshDue: true, refresh };
  }
}

async function requireCache(root: string, index: PackageIndex): Promise<void> {
  if (index.requiredCache === undefined) return;
  const names = await readdir(join(root, index.requiredCache)).catch(() => []);
  if (names.length === 0 || (await recordedMs(root, index)) === 0)
    throw new AppError('INVALID', 'no rule has refreshed the package index yet');
}

function queryWith(inputs: string, { ask }: MachineView): Query {
  return async (...words) => {
    // dnf and zypper can need more memory than the agent's service may use.
    const exit = await ask(words, { inputs, timeoutMs: QUERY_MS, isPrivileged: true });
    const isComplete = exit.is === 'ended' && exit.code === 0 && !SKIPPED_INDEX.test(exit.stderr);
    const problem = isComplete ? truncationOf(exit.stdout) : failureOf(exit);
    if (isComplete && problem === undefined) return exit.stdout;
    throw new AppError('INVALID', `the package index cannot be read: ${problem}`);
  };
}

/** When a refresh by OpsBro last reached every repository that is defined now; zero if never. */
async function recordedMs(
  root: string,
  { sources }: Pick<PackageIndex, 'sources'>,
): Promise<number> {
  const atMs = (await statOf(root, REFRESH_SUCCESS_FILE))?.mtimeMs ?? 0;
  return (await statsIn(root, sources)).some(({ mtimeMs }) => mtimeMs > atMs) ? 0 : atMs;
}

/**
 * When the least recently refreshed repository responded; zero if one has no index. Whenever a
 * signed repository responds, apt sets the ctime of its Release file, whoever runs apt.
 */
async function aptRefreshedMs(root: string, query: Query): Promise<number> {
  const format = ['--format', '$(FILENAME) $(SITE) $(RELEASE)', 'Created-By: Packages'];
  const targets = await query('apt-get', 'indextargets', '--no-release-info', ...format);
  const lists = await readdir(join(root, APT_LISTS)).catch((): string[] => []);
  const recorded = (await statOf(root, REFRESH_SUCCESS_FILE))?.mtimeMs ?? 0;
  // Copying a system sets ctimes too, so the last attempt is an upper bound.
  const attemptedMs = (await statOf(root, `${APT_LISTS}/partial`))?.mtimeMs ?? 0;
  const times = new Map<string, number>();
  for (const [, file = '', repository = ''] of targets.matchAll(/^(\S+) (.*)$/gm)) {
    const list = basename(file);
    const isOwn = (name: string): boolean =>
      list.startsWith(name.replace(/InRelease$|Release\.gpg$/, ''));
    const signed = lists.find((name) => /_(?:InRelease|Release\.gpg)$/.test(name) && isOwn(name));
    const release = signed && (await statOf(root, `${APT_LISTS}/${signed.replace(/\.gpg$/, '')}`));
    // A repository need not have a list for each architecture and component.
    const isThere = lists.some((name) => name.startsWith(list));
    const atMs = Math.max(recorded, release ? Math.min(release.ctimeMs, attemptedMs) : 0);
    times.set(repository, Math.max(times.get(repository) ?? 0, isThere ? atMs : 0));
  }
  return times.size === 0 ? 0 : Math.min(...times.values());
}

/** Of these paths, and of the entries of those that are directories. */
async function statsIn(root: string, paths: readonly string[]): Promise<Stats[]> {
  const all: (Stats | undefined)[] = [];
  for (const path of paths) {
    const names = await readdir(join(root, path)).catch((): string[] => []);
    all.push(...(await Promise.all(['', ...names].map((name) => statOf(root, join(path, name))))));
  }
  return all.filter((stats) => stats !== undefined);
}

function statOf(root: string, path: string): Promise<Stats | undefined> {
  return stat(join(root, path)).catch(() => undefined);
}
