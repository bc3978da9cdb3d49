import { join } from 'node:path';
import { isMap } from 'yaml';
import { AppError } from '@/common/base/errors';
import { isDefinition, type ParameterValue } from '@/common/base/parameter';
import { typedDocument } from '@/common/base/yaml-as-typed';
import { type OverloadLocation, readOverload, writeOverload } from './overload-location';
import type { PackParameter } from './pack-tree';

const FILES = ['parameters.yaml', 'parameters.yml', 'parameters/parameters.yml'];

/**
 * Writes one parameter at a level. The rest of the file, including comments, is preserved.
 * @returns the file
 * @throws {AppError} CONFLICT if the existing file is invalid YAML; FORBIDDEN for a symlink
 */
export function setParameter(
  place: OverloadLocation,
  { name, definition }: PackParameter,
  value: ParameterValue,
): string {
  const candidates = FILES.map((file) => join(place.directory, file));
  const there = candidates.find((path) => readOverload(path) !== undefined);
  const path = there ?? join(place.directory, 'parameters.yaml');
  const document = typedDocument(readOverload(path) ?? '');
  if (document.errors.length > 0 || !(document.contents === null || isMap(document.contents))) {
    throw new AppError(
      'CONFLICT',
      `${path} is already invalid; run "opsbro packs check" for details.`,
    );
  }
  const isDefined =
    isMap(document.get(name)) &&
    (definition.type !== 'mapping' || isDefinition(document.toJS()[name]));
  document.setIn(isDefined ? [name, 'default'] : [name], value);
  writeOverload(place, path, String(document));
  return path;
}
