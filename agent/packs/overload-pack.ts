import { dirname, join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import { PARAMETERS_FILE, parametersAsComments } from '@/common/packs/edits/level-parameters';
import { noteOrigin } from './level-texts';
import { type OverloadLocation, readOverload, writeOverload } from './overload-location';
import { type PackEntry, packDirectories } from './pack-source';
import type { Pack } from './pack-tree';

/**
 * Copies one of a pack's YAML files to a higher level, where it takes effect.
 * @param file relative to the pack: `checks/memory.yaml`
 * @returns the copy
 * @throws {AppError} NOT_FOUND; CONFLICT if it already exists
 */
export function overloadFile(pack: Pack, file: string, place: OverloadLocation): string {
  const entries = definitionsOf(pack, place);
  const entry = entries.find(({ name }) => name === file);
  if (entry === undefined) {
    const names = [...new Set(entries.map(({ name }) => name))];
    throw new AppError(
      'NOT_FOUND',
      `The pack ${pack.name} has no YAML file ${file}; ${didYouMean(file, names)}.`,
    );
  }
  const copy = writeNew(place, join(place.directory, file), entry.text());
  noteOrigin(pack, file, place);
  return copy;
}

/**
 * Creates an override file with every parameter, its help and its value commented out.
 * @throws {AppError} CONFLICT if it exists
 */
export function beginOverload(pack: Pack, place: OverloadLocation): string {
  const title = `Parameters of the pack ${pack.name} at the level ${place.level}`;
  const parameters = pack.parameters.map(({ name, definition: { help, unit, secret }, value }) => {
    return { name, help, unit, value: secret === true ? '' : value };
  });
  const path = join(place.directory, PARAMETERS_FILE);
  return writeNew(place, path, parametersAsComments(title, parameters));
}

/** From the other levels, highest precedence first. */
function definitionsOf({ directories }: Pack, place: OverloadLocation): PackEntry[] {
  return directories
    .filter(({ path }) => path !== place.directory)
    .flatMap(({ path }) =>
      packDirectories(dirname(path), false).filter((each) => each.path === path),
    )
    .flatMap(({ files }) => files.filter(({ name }) => /\.ya?ml$/.test(name)));
}

function writeNew(place: OverloadLocation, path: string, text: string): string {
  if (readOverload(path) !== undefined) {
    throw new AppError('CONFLICT', `${path} already exists; edit it, or remove it first.`);
  }
  writeOverload(place, path, text);
  return path;
}
