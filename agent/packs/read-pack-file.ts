import type { PackFileKind, PackLevel } from '@/common/base/pack';
import { coerceBoolean } from '@/common/base/typed-values';
import { readCheck } from '@/common/monitoring/read-check';
import { isWatch, watch } from '@/common/monitoring/watch';
import { watchWarnings } from '@/common/monitoring/watch-warnings';
import { commandWarnings } from './command-warnings';
import type { LastGoodCache } from './last-good-cache';
import { unknownOriginalKeys, withoutInvalidKeys } from './original-keys';
import type { PackEntry } from './pack-source';
import type { PackFile, PackFileValidator } from './pack-tree';
import { type GoodRead, readLastGood } from './read-last-good';
import { shown } from './schema-error';
import { readYaml, type YamlText } from './yaml-text';

/** A file at one level, before merging with lower levels. */
export interface PackFileVersion extends Omit<PackFile, 'hides'> {
  /** It only sets `enabled`. Everything else comes from the next lower level. */
  readonly isSwitch: boolean;
}

export interface PackFileContext {
  readonly kind: PackFileKind;
  readonly pack: string;
  readonly name: string;
  readonly level: PackLevel;
  readonly isOriginal: boolean;
  readonly isPushed: boolean;
  readonly validator: PackFileValidator | undefined;
}

/** The root keys of definitions in the original's format. */
const ROOT_KEYS: Readonly<Record<PackFileKind, readonly string[]>> = {
  detectors: ['detector'],
  checks: ['check', 'service'],
  roles: ['role'],
  dashboards: ['dashboard'],
  compliance: ['compliance', 'installor'],
  generators: ['generator'],
  devices: ['device'],
};

/** Release 1 did not read these folders, so a deployed pack can hold anything there. */
const INSTALLER_FOLDER = /^install[eo]rs\//;

/** Parses and validates one definition. */
export function readPackFile(
  entry: PackEntry,
  memory: LastGoodCache,
  around: PackFileContext,
): GoodRead<PackFileVersion> & { readonly warnings: readonly string[] } {
  const validate = (version: PackFileVersion): string | undefined =>
    version.isSwitch
      ? undefined
      : (pushedFault(version, around) ?? around.validator?.({ ...version, hides: [] }));
  let ignored: readonly string[] | undefined;
  const { read, faults } = readLastGood(entry, memory, (text) => {
    const yaml = readYaml(entry.path, text, around.isOriginal ? '1.1' : '1.2');
    const version = versionOf(entry, yaml, around);
    if (typeof version === 'string') return { read: undefined, faults: [version] };
    const fault = validate(version);
    const reduced = fault === undefined ? undefined : withoutInvalidKeys(version, fault, validate);
    ignored ??= [
      ...yaml.warnings,
      ...patternWarnings(version),
      ...commandWarnings(version),
      ...unknownOriginalKeys(version),
      ...(reduced ? [reduced.warning] : []),
    ];
    if (fault !== undefined && reduced === undefined) return { read: undefined, faults: [fault] };
    return { read: reduced?.file ?? version, faults: [] };
  });
  const warnings = ignored ?? [];
  if (!INSTALLER_FOLDER.test(entry.name)) return { read, faults, warnings };
  return {
    read,
    faults: [],
    warnings: [...warnings, ...faults.map((fault) => `${fault} (not loaded)`)],
  };
}

function patternWarnings({ kind, document, at }: PackFileVersion): string[] {
  const parsed =
    kind === 'checks' && isWatch(document) ? watch.safeParse(document).data : undefined;
  return watchWarnings(parsed?.log).map(
    ({ key, message }) => `${at(['log', key])}: log.${key}: ${message}.`,
  );
}

/** A server may define monitoring, but only the host decides which programs run. */
function pushedFault(version: PackFileVersion, { kind, isPushed }: PackFileContext) {
  if (!isPushed || kind !== 'checks') return undefined;
  const check = readCheck(version);
  if ('problem' in check || check.source.kind !== 'plugin') return undefined;
  return `${version.at([])}: a check that runs a program is not accepted from a server; define it on the host.`;
}

function versionOf(
  { path }: PackEntry,
  { value, at, spellings }: YamlText,
  { kind, pack, name, level, isOriginal }: PackFileContext,
): PackFileVersion | string {
  const roots = ROOT_KEYS[kind];
  const root = rootOf(value, roots);
  if (root === undefined && isOriginal)
    return `${at([])}: expected the top-level key ${roots.join(' or ')}.`;
  const above = root === undefined ? [] : [root];
  const whole = root === undefined ? value : (value as Record<string, unknown>)[root];
  if (!isMap(whole)) return `${at(above)}: expected a mapping, found ${shown(whole)}.`;
  const { enabled: written = true, ...document } = whole;
  const enabled = coerceBoolean(written);
  if (typeof enabled !== 'boolean') {
    return `${at([...above, 'enabled'])}: enabled: expected true or false, found ${shown(enabled)}.`;
  }
  const isSwitch = 'enabled' in whole && Object.keys(document).length === 0;
  const place = (keys: readonly PropertyKey[]) => at([...above, ...keys]);
  // Only the items of rules and generators print their numbers.
  const hasItems =
    spellings !== undefined && root === undefined && ['compliance', 'generators'].includes(kind);
  const version = { kind, pack, name, path, level, root, document, enabled, at: place, isSwitch };
  return hasItems ? { ...version, spellings } : version;
}

function rootOf(value: unknown, roots: readonly string[]): string | undefined {
  if (!isMap(value)) return undefined;
  const [only, ...others] = Object.keys(value);
  return only !== undefined && others.length === 0 && roots.includes(only) ? only : undefined;
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return value !== null && typeof value === 'object' && !Array.isArray(value);
}
