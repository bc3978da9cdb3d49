import { lstatSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { AppError } from '@/common/base/errors';
import type { Language } from '@/common/expression/parser';
import { fsyncDirectory } from '@/common/node/atomic-file';
import { findPack } from './find-in-pack';
import {
  type OverloadLocation,
  overloadLocation,
  readOverload,
  writeOverload,
} from './overload-location';
import type { PackLocation } from './pack-locations';
import type { DefinitionFile, PackTree } from './pack-tree';

/** Where definitions of this machine are written. */
export interface LocalEditor {
  readonly tree: PackTree;
  readonly places: readonly PackLocation[];
  readonly language: Language;
}

/** A resolved name such as `linux.memory`, or `backup` in the pack `local`. */
export interface LocalName {
  readonly pack: string;
  readonly name: string;
  readonly place: OverloadLocation;
}

/** Holds definitions that belong to no other pack. */
const OWN_PACK = 'local';
const OWN_MANIFEST = 'name: local\nversion: 1.0.0\nsummary: Definitions local to this host.\n';
const NAME = /^(?:([a-z][a-z0-9-]{0,63})\.)?([a-z0-9][a-z0-9_-]{0,63})$/;

/** @throws {AppError} INVALID for an invalid name; NOT_FOUND for an unknown pack */
export function localName({ tree, places }: LocalEditor, asked: string): LocalName {
  const [, pack = OWN_PACK, name] = NAME.exec(asked) ?? [];
  if (name === undefined) {
    throw new AppError(
      'INVALID',
      'Expected a name such as linux.memory, or backup for a local definition: lowercase letters, digits, - and _.',
    );
  }
  const isNew = pack === OWN_PACK && !tree.packs.some((each) => each.name === pack);
  const known = isNew ? { name: pack, directories: [] } : findPack(tree, pack);
  return { pack, name, place: overloadLocation(known, 'local', places) };
}

/** The definition's path, whether or not it exists. */
export function localPath({ place, name }: LocalName, folder: 'checks' | 'roles'): string {
  return join(place.directory, folder, `${name}.yaml`);
}

/** The file as it will be read, for validation before writing. */
export function localFile(
  { pack, name }: LocalName,
  path: string,
  { document, root, noun }: { document: unknown; root: string | undefined; noun: string },
): DefinitionFile {
  const at = (keys: readonly PropertyKey[]) => (keys.length === 0 ? `the ${noun}` : keys.join('.'));
  return { pack, name, path, level: 'local', root, document, at };
}

/** Writes atomically. Creates the pack `local` with its first file. */
export function writeLocal({ pack, place }: LocalName, path: string, document: unknown): void {
  if (pack === OWN_PACK) beginOwnPack(place);
  writeOverload(place, path, stringify(document));
}

/** @throws {AppError} NOT_FOUND if this level has no such definition */
export function removeLocal(path: string, nouns: string): void {
  if (readOverload(path) === undefined) {
    throw new AppError(
      'NOT_FOUND',
      `${path} not found; only ${nouns} at the local level can be removed. Disable others with "enabled: false" at that level.`,
    );
  }
  unlinkSync(path);
  fsyncDirectory(join(path, '..'));
}

/**
 * Only the file's owner may write a definition that runs a program.
 * @throws {AppError} FORBIDDEN
 */
export function refuseProgram(path: string, runsProgram: boolean): void {
  if (!runsProgram) return;
  throw new AppError(
    'FORBIDDEN',
    `A check that runs a program is not accepted through the API, because the agent may run as root: write ${path} as its owner.`,
  );
}

/** Also works on invalid documents, so that the program restriction is reported first. */
export function namesProgram(document: unknown): boolean {
  return (
    typeof document === 'object' && document !== null && ('run' in document || 'script' in document)
  );
}

function beginOwnPack(place: OverloadLocation): void {
  const path = join(place.directory, 'pack.yaml');
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) {
    writeOverload(place, path, OWN_MANIFEST);
  }
}
