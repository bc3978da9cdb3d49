import type { Pack } from '@/agent/packs/pack-tree';
import { didYouMean } from '@/agent/packs/schema-error';
import { messageOf } from '@/common/base/errors';
import {
  OVERRIDE_PARAMETERS,
  overrideLines,
  parseOverride,
} from '@/common/monitoring/check-override';

type OverriddenPack = Pick<Pack, 'parameters' | 'files'>;

const LISTS: readonly string[] = Object.values(OVERRIDE_PARAMETERS);

/** Errors for override entries that are malformed or name an unknown check or parameter. */
export function overrideErrors(pack: OverriddenPack): string[] {
  return pack.parameters
    .filter(({ name }) => LISTS.includes(name))
    .flatMap(({ name, place, value }) =>
      overrideLines(value).flatMap((line, index) =>
        entryErrors(line, pack).map((error) => `${place}: ${name}, entry ${index + 1}: ${error}.`),
      ),
    );
}

function entryErrors(line: string, { files, parameters }: OverriddenPack): string[] {
  try {
    const { check, values } = parseOverride(line);
    return [
      ...notFound('check', check, files.checks),
      ...Object.keys(values).flatMap((name) => notFound('parameter', name, parameters)),
    ];
  } catch (error) {
    return [messageOf(error)];
  }
}

function notFound(kind: string, name: string, known: readonly { name: string }[]): string[] {
  const names = known.map((item) => item.name);
  if (names.includes(name)) return [];
  const hint = names.length === 0 ? 'remove the entry' : didYouMean(name, names);
  return [`${kind} ${name.slice(0, 64)} not found; ${hint}`];
}
