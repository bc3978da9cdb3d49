import { didYouMean } from '@/common/base/nearest';
import { PACK_FILE_KINDS, type PackFileKind, type PackLevel } from '@/common/base/pack';
import { roleOf } from '@/common/packs/pack-file-role';
import type { NodeSettings } from '@/common/packs/parameters/node-settings';
import type { LastGoodCache } from './last-good-cache';
import { overlayParameters } from './overlay-parameters';
import { overlayRuleModes } from './overlay-rule-modes';
import { layService } from './overlay-service';
import type { PackPart } from './pack-part';
import type { PackEntry } from './pack-source';
import type {
  IsOnHosts,
  Pack,
  PackCodeFile,
  PackError,
  PackFile,
  PackFileValidators,
  PackTemplate,
} from './pack-tree';
import { fileInputs, type ParseCache } from './parse-cache';
import { type PackFileContext, type PackFileVersion, readPackFile } from './read-pack-file';

interface Laying {
  readonly memory: LastGoodCache;
  readonly cache: ParseCache;
  readonly validators: PackFileValidators;
  readonly node?: NodeSettings | undefined;
  readonly isOnHosts?: IsOnHosts | undefined;
  /** Collects errors. */
  readonly faults: PackError[];
  readonly warnings: PackError[];
}

/**
 * Merges the levels of one pack.
 * @param parts lowest precedence first
 * @returns `undefined` if none has a manifest
 */
export function overlayPack(
  name: string,
  parts: readonly PackPart[],
  laying: Laying,
): Pack | undefined {
  const { memory, faults } = laying;
  const main = parts.findLast(({ manifest }) => manifest !== undefined);
  const strongest = parts.at(-1);
  if (main?.manifest === undefined || strongest === undefined) return undefined;
  const files = parts
    .flatMap((part) => filesOf(part, part.hasManifest ? part.isOriginal : main.isOriginal))
    .reverse();
  const ofParameters = files.filter(({ role }) => role.is === 'parameters').reverse();
  const overrides = files.filter(({ role }) => role.is === 'overrides').reverse();
  const parameters = overlayParameters(name, ofParameters, memory, {
    overrides,
    node: laying.node,
    isOnHosts: laying.isOnHosts,
  });
  for (const { level, entry } of overrides.filter(
    (file) => !laying.node && file.level !== 'local',
  )) {
    const message = `${entry.path}: ignored, because it needs a server of version 0.2.0 or later.`;
    laying.warnings.push({
      pack: name,
      level,
      path: entry.path,
      message,
      code: 'no-node-settings',
    });
  }
  faults.push(...parameters.faults);
  laying.warnings.push(...parameters.warnings);
  const definitions = PACK_FILE_KINDS.map((kind) => [kind, layKind(kind, name, files, laying)]);
  const laid = Object.fromEntries(definitions) as Pack['files'];
  const { service, checks } = layService(parts, { ...laid, ...parameters }, faults);
  const discovery = parts.findLast(({ manifest }) => manifest?.discovered_services)?.manifest;
  const ofModes = files.filter(({ role }) => role.is === 'modes');
  return {
    name,
    manifest: { ...discovery, ...main.manifest, ...(service && { service }) },
    level: strongest.level,
    isFromHost: parts.every(({ level, isHostOnly }) => level === 'core' || isHostOnly),
    directories: parts.map(({ level, directory }) => ({ level, path: directory.path })).reverse(),
    parameters: parameters.parameters,
    files: { ...laid, checks },
    ...(ofModes.length > 0 && {
      ruleModes: overlayRuleModes(name, ofModes, laid.compliance, laying),
    }),
    collectors: layCode('collector', files),
    handlers: layCode('handler', files),
    templates: layTemplates(files),
    notLoaded: files
      .filter(({ role }) => role.is === 'not-loaded')
      .map(({ entry }) => entry.path)
      .sort(),
  };
}

interface FileAt {
  readonly entry: PackEntry;
  readonly level: PackPart['level'];
  readonly isOriginal: boolean;
  readonly isPushed: boolean;
  readonly role: ReturnType<typeof roleOf>;
}

function filesOf(
  { level, directory, isPushed, isHostOnly }: PackPart,
  isOriginal: boolean,
): FileAt[] {
  const around = { level, isOriginal, isPushed };
  return directory.files.map((entry): FileAt => {
    const role = roleOf(entry.name);
    return {
      entry,
      ...around,
      role: isHostOnly && ['server', 'overrides'].includes(role.is) ? { is: 'not-loaded' } : role,
    };
  });
}

/** @param files highest precedence first */
function layKind(
  kind: PackFileKind,
  pack: string,
  files: readonly FileAt[],
  laying: Laying,
): PackFile[] {
  const { validators, faults, warnings, isOnHosts } = laying;
  const versions = new Map<string, PackFileVersion[]>();
  for (const { entry, level, isOriginal, isPushed, role } of files) {
    if (role.is !== 'definition' || role.kind !== kind) continue;
    const around = {
      kind,
      pack,
      name: role.name,
      level,
      isOriginal,
      isPushed,
      validator: validators[kind],
    };
    const { read, ...problems } = readCached(entry, around, laying);
    const located = (message: string): PackError => ({ pack, level, path: entry.path, message });
    faults.push(...problems.faults.map(located));
    warnings.push(
      ...[...problems.warnings, ...nameConflicts(entry, versions.get(role.name))].map(located),
    );
    if (read !== undefined) versions.set(role.name, [...(versions.get(role.name) ?? []), read]);
  }
  const inForce: PackFile[] = [];
  for (const own of versions.values()) {
    const file = effectiveFile(own);
    if (file !== undefined) inForce.push(file);
    else
      faults.push(
        ...own
          .filter((version) => !isOnHosts?.(version))
          .map((version) => switchesNothing(version, [...versions.values()])),
      );
  }
  return inForce.sort(byName);
}

/** Parsing a large built-in pack again for one deployed parameter would delay gossip. */
function readCached(
  entry: PackEntry,
  around: PackFileContext,
  { memory, cache }: Laying,
): ReturnType<typeof readPackFile> {
  const { level, kind, isOriginal } = around;
  const parse = () => readPackFile(entry, memory, around);
  return level === 'core'
    ? cache.reuse([fileInputs(entry, level), kind, isOriginal], parse)
    : parse();
}

/** Such as `compliance/a.yaml` beside `installors/a.yaml`, which define the same name. */
function nameConflicts(
  { name, path }: PackEntry,
  higher: readonly PackFileVersion[] = [],
): string[] {
  return higher
    .filter((other) => !other.isSwitch && other.path.startsWith(path.slice(0, -name.length)))
    .map((other) => `${path}: ignored, because ${other.path} has the same name; rename one.`);
}

function switchesNothing(
  { pack, kind, level, path, name, at }: PackFileVersion,
  all: readonly (readonly PackFileVersion[])[],
): PackError {
  const others = all.flat().filter(({ isSwitch }) => !isSwitch);
  const message = `${at(['enabled'])}: cannot enable or disable ${name}: not found among the ${kind} of the pack ${pack}; ${didYouMean(
    name,
    others.map((other) => other.name),
  )}.`;
  return { pack, level, path, message };
}

/** @param files highest precedence first */
function layTemplates(files: readonly FileAt[]): PackTemplate[] {
  const found = new Map<string, PackTemplate>();
  for (const { entry, role } of files) {
    if (role.is !== 'template' || found.has(role.name)) continue;
    found.set(role.name, { name: role.name, text: () => entry.text() });
  }
  return [...found.values()];
}

/** @param files highest precedence first */
function layCode(kind: 'collector' | 'handler', files: readonly FileAt[]): PackCodeFile[] {
  const found = new Map<string, FileAt[]>();
  for (const file of files) {
    if (file.role.is !== kind) continue;
    found.set(file.role.name, [...(found.get(file.role.name) ?? []), file]);
  }
  return [...found]
    .flatMap(([name, [strongest, ...weaker]]) => {
      if (strongest === undefined) return [];
      const { entry, level } = strongest;
      const hides = weaker.map((other) => ({ level: other.level, path: other.entry.path }));
      const { path, fingerprint, load } = entry;
      return [{ name, path, level, hides, fingerprint, load }];
    })
    .sort(byName);
}

function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return left.name < right.name ? -1 : 1;
}

/**
 * The effective version of a file.
 * @param versions complete versions, highest precedence first
 * @returns `undefined` if they all only enable or disable a missing definition
 */
function effectiveFile(versions: readonly PackFileVersion[]): PackFile | undefined {
  const [strongest] = versions;
  const whole = versions.find(({ isSwitch }) => !isSwitch);
  if (strongest === undefined || whole === undefined) return undefined;
  const { isSwitch: _, ...file } = whole;
  const lowest = versions.findLast(({ isSwitch, root }) => !isSwitch && root === undefined);
  return {
    ...file,
    ...(lowest !== undefined && lowest !== whole && { overridden: lowest.document }),
    enabled: strongest.enabled,
    level: strongest.level,
    hides: versions.slice(1).map(placeOf),
  };
}

function placeOf({ level, path }: { readonly level: PackLevel; readonly path: string }) {
  return { level, path };
}
