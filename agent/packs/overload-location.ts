import { lstatSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { PackLevel } from '@/common/base/pack';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';
import type { PackLocation } from './pack-locations';
import type { Pack } from './pack-tree';

/** The user-editable levels. OpsBro ships the core level. */
export const OVERLOAD_LEVELS = ['global', 'zone', 'local'] as const satisfies PackLevel[];

export type OverloadLevel = (typeof OVERLOAD_LEVELS)[number];

/**
 * A pack's directory at a level, whether or not it exists. Among several, the highest precedence
 * wins.
 */
export interface OverloadLocation {
  readonly level: OverloadLevel;
  /** The directory of all packs at this level. */
  readonly root: string;
  readonly directory: string;
}

export function overloadLocation(
  pack: Pick<Pack, 'name' | 'directories'>,
  level: OverloadLevel,
  places: readonly PackLocation[],
): OverloadLocation {
  const root = places.findLast(
    (place) => place.level === level && !place.isPushed && !place.isSynced,
  )?.path;
  if (root === undefined) throw new AppError('INVALID', `This agent has no level ${level}.`);
  const known = pack.directories.find(({ path }) => dirname(path) === root);
  return { level, root, directory: known?.path ?? join(root, pack.name) };
}

/**
 * Writes an override file atomically and creates missing directories.
 * @throws {AppError} FORBIDDEN if the path contains a link
 */
export function writeOverload({ root }: OverloadLocation, path: string, text: string): void {
  mkdirSync(root, { recursive: true, mode: 0o700 });
  let directory = root;
  for (const name of relative(root, dirname(path)).split(sep)) {
    directory = join(directory, name);
    makeDirectory(directory);
  }
  refuseLink(path);
  writeFileAtomic(path, text);
}

/** @returns `undefined` when there is none */
export function readOverload(path: string): string | undefined {
  refuseLink(path);
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENOTDIR')) return undefined;
    throw error;
  }
}

function makeDirectory(path: string): void {
  refuseLink(path);
  mkdirSync(path, { recursive: true, mode: 0o700 });
}

function refuseLink(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return;
  throw new AppError(
    'FORBIDDEN',
    `${path} is a link, which is not followed; edit its target, or remove it.`,
  );
}
