import { posix } from 'node:path';
import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { perHost } from '../per-host';
import { isGenerated, OWN_UNITS, templateOf, UNIT_FOLDERS, type UnitLinks } from './unit-links';

/** Enabled units without a unit file, by name. Only `uninstalled` is intended. */
export type MissingUnitFiles = ReadonlyMap<string, 'deleted' | 'uninstalled'>;

type Context = Pick<CollectContext, 'host' | 'memory' | 'signal'>;

const MEMORY_KEY = 'systemd_units.packaged';
const packagedByName = z.record(z.string(), z.boolean());
const VENDOR_FILE = /^(?:\/usr)?\/lib\//;
const cache = perHost<{ mark?: string; missing: MissingUnitFiles }>(() => ({ missing: new Map() }));

/**
 * `apt remove` leaves a unit's links behind, just as `rm` does. To distinguish them, this remembers
 * which files belonged to a package. Without dpkg, those in `/usr/lib` count as packaged.
 * @param active the names of active units; the files are examined again when they change
 * @throws {Error} if a file is missing and dpkg-query fails
 */
export async function missingUnitFiles(
  context: Context,
  links: UnitLinks,
  active: readonly string[],
): Promise<MissingUnitFiles> {
  const { host } = context;
  const known = cache(host);
  const dpkgMs = host.modifiedMs('/var/lib/dpkg/info');
  const mark = [
    dpkgMs,
    host.modifiedMs(OWN_UNITS),
    ...links.values(),
    ...active.filter((name) => links.has(name)),
  ].join();
  if (known.mark === mark && ![...known.missing.values()].includes('deleted')) return known.missing;
  try {
    const owned = dpkgMs === undefined ? undefined : await packagedUnits(context, dpkgMs);
    known.missing = examine(context, links, owned);
  } catch (error) {
    if ([...links].some(([name, link]) => !isGenerated(link) && !hasUnitFile(host, name, link)))
      throw error;
    known.missing = new Map();
  }
  known.mark = mark;
  return known.missing;
}

function examine(
  { host, memory }: Context,
  links: UnitLinks,
  owned: ReadonlySet<string> | undefined,
): MissingUnitFiles {
  const before = memory.get(MEMORY_KEY, packagedByName) ?? {};
  const units = [...links]
    .filter(([, link]) => !isGenerated(link))
    .map(([name, link]) => {
      const isOwned = owned && (owned.has(name) || owned.has(templateOf(name)));
      const wasPackaged = (owned && before[name]) ?? VENDOR_FILE.test(host.readLink(link) ?? '');
      const isPresent = hasUnitFile(host, name, link);
      return {
        name,
        isOwned,
        isPresent,
        isPackaged: isPresent ? (isOwned ?? wasPackaged) : wasPackaged,
      };
    });
  memory.set(MEMORY_KEY, Object.fromEntries(units.map((one) => [one.name, one.isPackaged])));
  return new Map(
    units
      .filter(({ isPresent }) => !isPresent)
      .map(({ name, isPackaged, isOwned }) => [
        name,
        isPackaged && !isOwned ? 'uninstalled' : 'deleted',
      ]),
  );
}

/** systemd looks a unit up by its name, so the file may have moved since it was enabled. */
function hasUnitFile(host: Host, name: string, link: string): boolean {
  const places = UNIT_FOLDERS.flatMap((folder) =>
    [name, templateOf(name)].map((file) => `${folder}/${file}`),
  );
  return [link, ...places].some((path) => host.exists(path) && host.readLink(path) !== '/dev/null');
}

const ownership = perHost<{ dpkgMs?: number; names?: ReadonlySet<string> }>(() => ({}));

/** @returns the file names of the units of installed packages */
async function packagedUnits(
  { host, signal }: Context,
  dpkgMs: number,
): Promise<ReadonlySet<string> | undefined> {
  const known = ownership(host);
  if (known.dpkgMs === dpkgMs) return known.names;
  const words = ['dpkg-query', '--search', '*/systemd/system/*'];
  const output = await programOutput(host, words, { timeoutMs: 5_000, signal });
  known.dpkgMs = dpkgMs;
  known.names = new Set(output.split('\n').map((line) => posix.basename(line)));
  return known.names;
}
