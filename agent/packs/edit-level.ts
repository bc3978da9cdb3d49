import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { AppError } from '@/common/base/errors';
import { outranks, PACK_LEVELS } from '@/common/base/pack';
import { fsyncDirectory } from '@/common/node/atomic-file';
import { keepReplaced } from '@/common/node/keep-replaced';
import { editPack, type PackEdit, type PackEdited } from '@/common/packs/edits/pack-edit';
import { findPack } from './find-in-pack';
import { noteOrigin, originPath, originsAt, textsIn, textsOfLevel } from './level-texts';
import {
  OVERLOAD_LEVELS,
  type OverloadLevel,
  type OverloadLocation,
  overloadLocation,
  writeOverload,
} from './overload-location';
import type { PackLocation } from './pack-locations';
import type { PackTree } from './pack-tree';

export interface EditedLevel extends PackEdited {
  /** The files that were written or removed. */
  readonly paths: readonly string[];
  /** The folder with the previous versions of these files, if they had any. */
  readonly kept: string | undefined;
}

/**
 * Applies the server's level operations to a local level. Conflicts are written with both versions,
 * for manual resolution.
 * @throws {AppError} NOT_FOUND, CONFLICT or INVALID
 */
export function editLevel(
  edit: PackEdit,
  level: OverloadLevel,
  { tree, places }: { readonly tree: PackTree; readonly places: readonly PackLocation[] },
): EditedLevel {
  const pack = findPack(tree, edit.pack);
  const weaker = PACK_LEVELS.filter((each) => each !== 'core' && outranks(level, each));
  const place = overloadLocation(pack, level, places);
  // Deployed packs have their own directory and are edited on the server.
  const present = textsIn(place.directory, pack.name);
  const edited = editPack(edit, {
    present,
    below: [textsOfLevel(pack, 'core'), ...weaker.map((each) => textsOfLevel(pack, each))],
    origins: originsAt(place, present.keys()),
    ...(edit.does === 'promote' && { from: textsOfLevel(pack, strongerLevel(edit.from, level)) }),
  });
  const name = edit.does === 'copy' ? edit.name : pack.name;
  if (edit.does === 'copy' && tree.packs.some((each) => each.name === name)) {
    throw new AppError('CONFLICT', `Pack ${name} already exists. Choose another name.`);
  }
  const target =
    name === pack.name ? place : overloadLocation({ name, directories: [] }, level, places);
  const existing = edited.changes
    .map(({ path }) => join(target.directory, path.slice(name.length + 1)))
    .filter((path) => existsSync(path));
  const kept = keepReplaced(target.root, existing);
  const paths = edited.changes.map(({ path, text }) => {
    const file = path.slice(name.length + 1);
    const whole = join(target.directory, file);
    if (text === null) remove(target, whole);
    else writeOverload(target, whole, text);
    if (edited.follows.includes(path)) noteOrigin(pack, file, target);
    return whole;
  });
  return { ...edited, paths, kept };
}

function strongerLevel(from: string, to: OverloadLevel): OverloadLevel {
  const level = OVERLOAD_LEVELS.find((each) => each === from);
  if (level !== undefined && outranks(level, to)) return level;
  throw new AppError(
    'INVALID',
    `A pack can only be promoted to a lower level, such as from local to global; found ${from} to ${to}.`,
  );
}

function remove({ directory }: OverloadLocation, path: string): void {
  rmSync(path, { force: true });
  rmSync(originPath(directory, relative(directory, path)), { force: true });
  removeEmpty(dirname(path), dirname(directory));
  removeEmpty(dirname(originPath(directory, relative(directory, path))), dirname(directory));
}

/** An empty directory would be read as an overload of a missing pack. */
function removeEmpty(folder: string, root: string): void {
  if (folder === root || !existsSync(folder)) return;
  if (readdirSync(folder).length > 0) fsyncDirectory(folder);
  else {
    rmdirSync(folder);
    removeEmpty(dirname(folder), root);
  }
}
