import { existsSync, lstatSync, readdirSync, readlinkSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { Machine } from '@/common/node/machine';
import { removeFile } from '@/common/node/place-file';
import type { ServiceManager } from './service-manager';

/** The paths that `install.sh` uses. */
export const PROGRAM = '/usr/local/lib/opsbro';
export const COMMAND = '/usr/local/bin/opsbro';
const CONFIG = '/etc/opsbro/agent.yaml';
const ALLOWLIST = '/etc/opsbro/allowlist.yaml';

export interface Installation {
  /** The items to remove, shown to the user beforehand. */
  readonly parts: readonly string[];
  /** @returns the removed items, and those kept because they do not belong to the agent */
  remove(): Promise<{ readonly removed: readonly string[]; readonly left: readonly string[] }>;
}

export interface InstallationPaths {
  readonly machine: Machine;
  /** `undefined` without a service manager. */
  readonly manager: ServiceManager | undefined;
  /** The data directory to remove; `undefined` keeps it. */
  readonly dataDirectory: string | undefined;
}

/**
 * Finds everything that the installation created.
 * @throws {AppError} INVALID for a data directory that does not look like an agent's
 */
export function findInstallation(places: InstallationPaths): Installation {
  const { machine, manager, dataDirectory } = places;
  const data = dataDirectory === undefined ? undefined : dataPart(dataDirectory);
  const service = manager?.isInstalled() === true ? manager : undefined;
  const isThere = (path: string) => lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  const command = machine.path(COMMAND);
  const files = [
    ...(isOurLink(command) ? [command] : []),
    ...[machine.path(CONFIG), machine.path(ALLOWLIST), machine.path(PROGRAM)].filter(isThere),
    ...(data === undefined ? [] : [data]),
  ];
  return {
    parts: [...(service === undefined ? [] : [service.file]), ...files],
    async remove() {
      const removed = [...((await service?.remove()) ?? [])];
      for (const path of files) removed.push(...removePart(path));
      const folder = dirname(machine.path(CONFIG));
      const left = removeIfEmpty(folder);
      return { removed, left };
    },
  };
}

/** A directory without an agent key could contain anything, so it is not deleted. */
function dataPart(dataDirectory: string): string | undefined {
  if (!existsSync(dataDirectory)) return undefined;
  if (holdsKey(dataDirectory) || readdirSync(dataDirectory).length === 0) return dataDirectory;
  throw new AppError(
    'INVALID',
    `${dataDirectory} contains no agent identity and was not deleted; specify the correct directory with --data, or keep it with --keep-data.`,
  );
}

/** An "identity" directory may belong to other software, and its links may point anywhere. */
function holdsKey(dataDirectory: string): boolean {
  const identity = join(dataDirectory, 'identity');
  const kept = (path: string) => lstatSync(path, { throwIfNoEntry: false });
  if (kept(identity)?.isDirectory() !== true) return false;
  return kept(join(identity, 'agent.key'))?.isFile() === true;
}

function isOurLink(path: string): boolean {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink && readlinkSync(path).startsWith(`${PROGRAM}/`);
}

/** Removes a link, but not its target. */
function removePart(path: string): string[] {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return [];
  if (!stat.isDirectory()) return removeFile(path) ? [path] : [];
  rmSync(path, { recursive: true, force: true });
  return [path];
}

function removeIfEmpty(folder: string): string[] {
  try {
    rmdirSync(folder);
    return [];
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return [];
    if (hasErrno(error, 'ENOTEMPTY', 'EEXIST')) {
      return readdirSync(folder).map((name) => join(folder, name));
    }
    throw error;
  }
}
