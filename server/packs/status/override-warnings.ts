import { parseYamlValue } from '@/common/base/parse-yaml';
import {
  type OverriddenPack,
  overrideErrors,
  overrideWarnings,
} from '@/common/monitoring/override-errors';
import { GLOBAL_SCOPE, type PackFileText } from '@/common/packs/pack-revision';
import { LayeredParameters } from '@/common/packs/parameters/layered-parameters';
import type { Sql } from '@/server/db/database';
import { textsOf } from '../pack-editor';
import { shippedPacks } from '../shipped-packs';
import { ifValid, isParameters } from './unsupported-setting-queries';

/** What `packs check` reports for the check overrides in a scope's files. */
export async function findOverrideWarnings(
  sql: Sql,
  scope: string,
  files: readonly PackFileText[],
): Promise<string[]> {
  const withOverrides = files.filter(
    ({ path, text }) => isParameters(path) && text.includes('check_overrides'),
  );
  if (withOverrides.length === 0) return [];
  const levels = [
    shippedPacks(),
    ...(scope === GLOBAL_SCOPE ? [] : [(await textsOf(sql, GLOBAL_SCOPE)).texts]),
    new Map(files.map(({ path, text }) => [path, text])),
  ];
  return withOverrides.flatMap(({ path: place }) => {
    const [pack = ''] = place.split('/');
    const layers = new LayeredParameters(pack, levels);
    const parameters = [...layers.definitions.keys()].map((name) => {
      const isOwn = layers.levelOf(name) === levels.length - 1;
      return { name, place, value: isOwn ? layers.valuesWith([])(name) : undefined };
    });
    const definitions = (folders: readonly string[]) =>
      levels
        .toReversed()
        .flatMap((level) => [...level])
        .flatMap(([path, text]) => definitionIn(pack, folders, { path, text }));
    const [checks, devices] = [definitions(['checks', 'monitoring']), definitions(['devices'])];
    const found = { name: pack, parameters, files: { checks, devices } };
    // Hosts can have checks of their own, so unknown checks are matched against the fleet instead.
    const errors =
      checks.length + devices.length === 0
        ? []
        : overrideErrors(found).filter((error) => !/: check \S+ not found/.test(error));
    return [...errors, ...overrideWarnings(found)];
  });
}

/** Skips a file that only enables or disables a check. */
function definitionIn(
  pack: string,
  folders: readonly string[],
  { path, text }: PackFileText,
): OverriddenPack['files']['checks'] {
  const [, owner, folder = '', name] = /^([^/]+)\/([^/]+)\/(.+)\.ya?ml$/.exec(path) ?? [];
  if (owner !== pack || !folders.includes(folder) || name === undefined) return [];
  const document = ifValid(() => parseYamlValue(path, text));
  return Object.keys(Object(document)).join() === 'enabled' ? [] : [{ name, document }];
}
