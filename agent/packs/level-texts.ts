import { dirname, join } from 'node:path';
import type { PackLevel } from '@/common/base/pack';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import { type OverloadLocation, readOverload, writeOverload } from './overload-location';
import { packDirectories } from './pack-source';
import type { Pack } from './pack-tree';

/** Hidden, so that nothing reads it as part of the pack. */
const ORIGINS = '.origin';
const DEFINITION = /\.(?:ya?ml|tpl|md)$/;

/** The file contents in one of a pack's directories, by `<pack>/<file>`. */
export function textsIn(directory: string, pack: string): PackTexts {
  const found = packDirectories(dirname(directory), false).find(({ path }) => path === directory);
  const files = (found?.files ?? []).filter(({ name }) => DEFINITION.test(name));
  return new Map(files.map((file) => [`${pack}/${file.name}`, file.text()]));
}

/** A pack's files at one level. Among several directories, the highest precedence wins. */
export function textsOfLevel({ name, directories }: Pack, level: PackLevel): PackTexts {
  const own = directories.filter((each) => each.level === level).reverse();
  return new Map(own.flatMap(({ path }) => [...textsIn(path, name)]));
}

/** The shipped versions from which a level's files were derived, where recorded. */
export function originsAt(place: OverloadLocation, paths: Iterable<string>): PackTexts {
  return new Map(
    [...paths].flatMap((path) => {
      const text = readOverload(originPath(place.directory, path.slice(path.indexOf('/') + 1)));
      return text === undefined ? [] : [[path, text] as const];
    }),
  );
}

/** Saves the shipped version of a file as the base for merging later updates. */
export function noteOrigin(pack: Pack, file: string, place: OverloadLocation): void {
  const text = textsOfLevel(pack, 'core').get(`${pack.name}/${file}`);
  if (text !== undefined) writeOverload(place, originPath(place.directory, file), text);
}

/** The path of a file's shipped version, beside the pack's files. */
export function originPath(directory: string, file: string): string {
  return join(directory, ORIGINS, file);
}
