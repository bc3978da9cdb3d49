import { isDeepStrictEqual } from 'node:util';
import { parseYamlValue } from '@/common/base/parse-yaml';
import {
  OVERRIDE_PARAMETERS,
  overrideLines,
  parseOverride,
} from '@/common/monitoring/check-override';
import { modifiesHosts } from '@/common/packs/change-kind';
import { isOverridesPath, packOfParameters } from '@/common/packs/parameters/parameter-overrides';

export interface EditedFile {
  readonly path: string;
  readonly before: string;
  readonly after: string;
}

/** The texts of a pack's files at every level. A path may occur several times. */
export type PackSources = readonly (readonly [path: string, text: string])[];

const CHECK_FILE = /^([^/]+)\/(?:checks|monitoring)\/(.+)\.ya?ml$/;
/** A use of the parameters as a whole, or by a computed name. */
const ANY_PARAMETER = /\{[{%](?:(?![}%]\})[\s\S])*\bparameters\b(?!\.\w+\b(?!\())/;
const OVERRIDES: readonly string[] = Object.values(OVERRIDE_PARAMETERS);

/** The ID of the check that a file defines, if any. */
export function checkOfFile(path: string): string | undefined {
  return CHECK_FILE.test(path) ? path.replace(CHECK_FILE, '$1.$2') : undefined;
}

/** Whether it changes only parameters that no rule, generator, detector or role reads. */
export function changesOnlyThresholds(file: EditedFile, sources: PackSources): boolean {
  const names = changedParameters(file);
  if (names === undefined) return false;
  return !sources.some(
    ([path, text]) =>
      packOfParameters(path) === undefined &&
      modifiesHosts(path) &&
      (ANY_PARAMETER.test(text) || names.some((name) => reads(text, name))),
  );
}

/** The checks whose results an edit can change. `pack.*` if only a collector reads a parameter. */
export function editedChecks(file: EditedFile, sources: PackSources): string[] {
  const pack = packOfParameters(file.path);
  if (pack === undefined) return [checkOfFile(file.path) ?? []].flat();
  return (changedParameters(file) ?? ['*']).flatMap((name) => {
    if (OVERRIDES.includes(name))
      return changedOverrides(file, name).map((check) =>
        check.startsWith(`${pack}.`) ? check : `${pack}.${check}`,
      );
    const readers = sources.flatMap(
      ([path, text]) => (reads(text, name) && checkOfFile(path)) || [],
    );
    return readers.length > 0 ? readers : [`${pack}.*`];
  });
}

function reads(text: string, name: string): boolean {
  return text
    .split(/\bparameters\./)
    .slice(1)
    .some((rest) => /^[\w-]*/.exec(rest)?.[0] === name);
}

/** @returns undefined for another file, or one that cannot be read */
function changedParameters({ path, before, after }: EditedFile): string[] | undefined {
  if (packOfParameters(path) === undefined) return undefined;
  try {
    const [was, is] = [valuesOf(path, before), valuesOf(path, after)];
    const keys = [...new Set([...was.keys(), ...is.keys()])];
    const changed = keys.filter((key) => !isDeepStrictEqual(was.get(key), is.get(key)));
    return [...new Set(changed.map((key) => key.slice(key.lastIndexOf('/') + 1)))];
  } catch {
    return undefined;
  }
}

/** By name, or for overrides by `groups/cache/port`. */
function valuesOf(path: string, text: string): ReadonlyMap<string, unknown> {
  const below = (entries: [string, unknown][]): [string, unknown][] =>
    entries.flatMap(([key, value]) =>
      Object.entries(Object(value)).map(([name, own]): [string, unknown] => [
        `${key}/${name}`,
        own,
      ]),
    );
  const top = Object.entries(Object(parseYamlValue(path, text)));
  return new Map(isOverridesPath(path) ? below(below(top)) : top);
}

function changedOverrides({ path, before, after }: EditedFile, name: string): string[] {
  const linesOf = (text: string) => overrideLines(Object(parseYamlValue(path, text))[name]);
  const [was, is] = [linesOf(before), linesOf(after)];
  return [...was, ...is]
    .filter((line) => !was.includes(line) || !is.includes(line))
    .map((line) => parseOverride(line).check);
}
