import type { PackLevel } from '@/common/base/pack';
import type { ParameterDefinition } from '@/common/base/parameter';
import type { NodeSettings } from '@/common/packs/parameters/node-settings';
import type { LastGoodCache } from './last-good-cache';
import { readOverrides, withSecrets } from './node-parameters';
import type { PackEntry } from './pack-source';
import type { IsOnHosts, PackError, PackParameter } from './pack-tree';
import { readLastGood } from './read-last-good';
import { type ParameterEntry, type ParametersContext, readParameters } from './read-parameters';
import { readYaml, type YamlText } from './yaml-text';

/** A parameter file and its level. */
export interface ParameterFile {
  readonly level: PackLevel;
  readonly entry: PackEntry;
  readonly isOriginal: boolean;
  readonly isPushed: boolean;
}

interface NodeValues {
  readonly overrides: readonly ParameterFile[];
  readonly node: NodeSettings | undefined;
  readonly isOnHosts?: IsOnHosts | undefined;
}

type LevelEntry = ParameterEntry & { readonly level: PackLevel };

/**
 * Merges parameter files by name.
 * @param files lowest precedence first
 */
export function overlayParameters(
  pack: string,
  files: readonly ParameterFile[],
  memory: LastGoodCache,
  { overrides, node, isOnHosts }: NodeValues = { overrides: [], node: undefined },
): {
  readonly parameters: PackParameter[];
  readonly faults: PackError[];
  readonly warnings: PackError[];
} {
  const definitions = new Map<string, ParameterDefinition>();
  const declared = new Map<string, LevelEntry[]>();
  const secretNames = new Set<string>();
  const faults: PackError[] = [];
  const warnings: PackError[] = [];
  const parse = (
    { path }: PackEntry,
    level: PackLevel,
    text: string,
    isOriginal = false,
  ): YamlText => {
    const yaml = readYaml(path, text, isOriginal ? '1.1' : '1.2');
    warnings.push(...yaml.warnings.map((message) => ({ pack, level, path, message })));
    return yaml;
  };
  const contextAt = (level: PackLevel): Omit<ParametersContext, 'isOriginal'> => ({
    pack,
    known: definitions,
    isSkipped: (name, value) =>
      isOnHosts?.({ pack, kind: 'parameters', name, level, value }) === true,
  });
  for (const { level, entry, isOriginal, isPushed } of files) {
    const { read = [], faults: wrong } = readLastGood(entry, memory, (text) => {
      const yaml = parse(entry, level, text, isOriginal);
      const known = isPushed ? definitions : withSecrecy(definitions, secretNames);
      const result = readParameters(yaml, { ...contextAt(level), known, isOriginal });
      const { allowed, refused } = isPushed
        ? withoutPrograms(result.entries, definitions)
        : { allowed: result.entries, refused: [] };
      return { read: allowed, faults: [...result.faults, ...refused] };
    });
    faults.push(...wrong.map((message) => ({ pack, level, path: entry.path, message })));
    updateSecretNames(secretNames, read, isPushed);
    for (const each of read) {
      definitions.set(each.name, each.definition);
      declared.set(each.name, [{ ...each, level }, ...(declared.get(each.name) ?? [])]);
    }
  }
  for (const { level, entry } of overrides) {
    const { read = [], faults: wrong } = readLastGood(entry, memory, (text) =>
      readOverrides(parse(entry, level, text), contextAt('local'), node),
    );
    faults.push(...wrong.map((message) => ({ pack, level, path: entry.path, message })));
    for (const each of read) {
      // Values for groups and nodes rank above the zone's, and below the host's own.
      const entries = declared.get(each.name) ?? [];
      entries.splice(entries.filter((other) => other.level === 'local').length, 0, {
        ...each,
        level: 'zone',
      });
    }
  }
  const parameters = [...declared.values()].flatMap(parameterOf).sort(byName);
  return { parameters: withSecrets(parameters, node?.secrets ?? []), faults, warnings };
}

/** Only a file of the host can end a parameter's secrecy. */
function updateSecretNames(
  secretNames: Set<string>,
  entries: readonly ParameterEntry[],
  isPushed: boolean,
): void {
  for (const { name, definition } of entries)
    if (definition.secret) secretNames.add(name);
    else if (!isPushed) secretNames.delete(name);
}

/** A value in a file of the host stays secret, whatever a deployed definition says. */
function withSecrecy(
  definitions: ReadonlyMap<string, ParameterDefinition>,
  secretNames: ReadonlySet<string>,
): ReadonlyMap<string, ParameterDefinition> {
  return new Map(
    [...definitions].map(([name, definition]) => [
      name,
      secretNames.has(name) ? { ...definition, secret: true } : definition,
    ]),
  );
}

/** Naming programs remotely would give full control of this host. */
function withoutPrograms(
  entries: readonly ParameterEntry[],
  known: ReadonlyMap<string, ParameterDefinition>,
) {
  const isProgram = ({ name }: ParameterEntry) => known.get(name)?.program === true;
  return {
    allowed: entries.filter((entry) => !isProgram(entry)),
    refused: entries
      .filter(isProgram)
      .map(
        ({ name, place }) =>
          `${place}: ${name} specifies programs to run, which is not accepted from a server; set it on the host.`,
      ),
  };
}

function parameterOf([strongest, ...weaker]: readonly LevelEntry[]): PackParameter[] {
  if (strongest === undefined) return [];
  const hides = weaker.map(({ level, place, value, definition }) => {
    const isWithheld = definition.secret && !strongest.definition.secret && value !== '';
    return { level, place, value: isWithheld ? '(secret)' : value };
  });
  return [{ ...strongest, hides }];
}

function byName(left: PackParameter, right: PackParameter): number {
  return left.name < right.name ? -1 : 1;
}
