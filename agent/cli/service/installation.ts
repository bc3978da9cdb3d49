import { existsSync, lstatSync, readdirSync, readlinkSync, rmdirSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AppError, messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import type { Machine } from '@/common/node/machine';
import type { ServiceManager } from './service-manager';

/** The paths that `install.sh` uses. */
export const PROGRAM = '/usr/local/lib/opsbro';
export const COMMAND = '/usr/local/bin/opsbro';
/** A link to the command, where sudo does not search its directory. */
const SUDO_LINK = '/usr/bin/opsbro';
const CONFIG = '/etc/opsbro/agent.yaml';
const ALLOWLIST = '/etc/opsbro/allowlist.yaml';
/** Belongs to the file system. */
const LOST_AND_FOUND = 'lost+found';

export interface Removal {
  readonly removed: readonly string[];
  /** Mount points cannot be removed. Those that are directories were emptied. */
  readonly mounts: readonly string[];
  /** Kept, because they do not belong to the agent. */
  readonly left: readonly string[];
}

export interface Installation {
  /** The items to remove, shown to the user beforehand. */
  readonly parts: readonly string[];
  remove(): Promise<Removal>;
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
  // The program is last, so that a removal that fails can be repeated.
  const files = [
    ...(data === undefined ? [] : [data]),
    ...[machine.path(CONFIG), machine.path(ALLOWLIST)].filter(isThere),
    ...(isOurLink(command) ? [...[machine.path(SUDO_LINK)].filter(isCommandLink), command] : []),
    ...[machine.path(PROGRAM)].filter(isThere),
  ];
  return {
    parts: [...(service === undefined ? [] : [service.file]), ...files],
    async remove() {
      const removed = [...((await service?.remove()) ?? [])];
      const mounts: string[] = [];
      for (const path of files) {
        const kept = removePart(path);
        if (kept.length === 0) removed.push(path);
        mounts.push(...kept);
      }
      const folder = dirname(machine.path(CONFIG));
      const others = existsSync(folder) ? entriesOf(folder) : [];
      if (others.length === 0 && !isLink(folder)) mounts.push(...removePart(folder));
      return { removed, mounts, left: others.filter((path) => !mounts.includes(path)) };
    },
  };
}

/** A directory without an agent key could contain anything, so it is not deleted. */
function dataPart(dataDirectory: string): string | undefined {
  if (!existsSync(dataDirectory)) return undefined;
  if (holdsKey(dataDirectory) || entriesOf(dataDirectory).length === 0) return dataDirectory;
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

function entriesOf(directory: string): string[] {
  return readdirSync(directory)
    .filter((name) => name !== LOST_AND_FOUND)
    .map((name) => join(directory, name));
}

function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}

function isOurLink(path: string): boolean {
  return isLink(path) && readlinkSync(path).startsWith(`${PROGRAM}/`);
}

function isCommandLink(path: string): boolean {
  return isLink(path) && readlinkSync(path) === COMMAND;
}

/**
 * Deletes a file, or a directory with everything in it. A symbolic link is deleted, not followed.
 * @returns the mount points that remain
 */
function removePart(path: string): string[] {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return [];
  const mounts = stat.isDirectory() ? entriesOf(path).flatMap(removePart) : [];
  if (mounts.length > 0) return mounts;
  try {
    if (stat.isDirectory()) rmdirSync(path);
    else unlinkSync(path);
    return [];
  } catch (error) {
    if (hasErrno(error, 'EBUSY', 'ENOTEMPTY')) return [path];
    throw new AppError(
      'INVALID',
      `Cannot remove ${path}: ${messageOf(error)}. Fix this and run the command again.`,
      { cause: error },
    );
  }
}
