import { messageOf } from '@/common/base/errors';
import { didYouMean } from '@/common/base/nearest';
import { monitorNameOf } from '@/common/monitoring/monitor-path';
import { roleOf } from '@/common/packs/pack-file-role';
import type { NodeSettings } from '@/common/packs/parameters/node-settings';
import type { LastGoodCache } from './last-good-cache';
import { readNodeSettings } from './node-settings-file';
import { overlayPack } from './overlay-pack';
import type { PackLocation } from './pack-locations';
import { type PackPart, readPart } from './pack-part';
import { type PackDirectory, packDirectories, textDirectories } from './pack-source';
import type {
  IsOnHosts,
  LostPack,
  Pack,
  PackError,
  PackFileValidators,
  PackTree,
} from './pack-tree';
import { fileInputs, ParseCache } from './parse-cache';
import { withoutReplacedCollectors, withoutReplacedHistory } from './replaceable-built-ins';
import { dependencyErrors } from './role-dependency-errors';

export interface PackLoaderDeps {
  /** Lowest precedence first. The first must exist. */
  readonly places: readonly PackLocation[];
  readonly memory: LastGoodCache;
  readonly validators: PackFileValidators;
  /** Results of an earlier load with the same validators. */
  readonly cache?: ParseCache;
  readonly isOnHosts?: IsOnHosts;
}

/**
 * Reads all packs and merges their levels. Broken files are reported and do not affect others.
 * @throws {AppError} INVALID if the core pack directory is unreadable
 */
export function loadPackTree({
  places,
  memory,
  validators,
  cache = new ParseCache(),
  isOnHosts,
}: PackLoaderDeps): PackTree {
  const faults: PackError[] = [];
  const warnings: PackError[] = [];
  const found = places.flatMap((place) => partsAt(place, { memory, cache }, faults, warnings));
  const parts = withoutReplacedCollectors(withoutReplacedHistory(found, warnings), warnings);
  const nodeFile = places.find((place) => place.nodeFile)?.nodeFile;
  const settings = nodeFile === undefined ? undefined : readNodeSettings(nodeFile);
  const packs: Pack[] = [];
  const lost: LostPack[] = [];
  for (const [name, own] of partsByPack(parts)) {
    for (const part of own) faults.push(...faultsOf(name, part));
    const node = settings && settingsOf(name, own, settings);
    const { pack, ...problems } = cache.reuse([own.map(inputsOf), node], () => {
      const errors = { faults: [] as PackError[], warnings: [] as PackError[] };
      return {
        pack: overlayPack(name, own, { memory, cache, validators, node, isOnHosts, ...errors }),
        ...errors,
      };
    });
    faults.push(...problems.faults);
    warnings.push(...problems.warnings);
    if (pack !== undefined) packs.push(pack);
    else lost.push(lostPack(name, own, packNames(parts), faults));
  }
  faults.push(...dependencyErrors(packs));
  memory.forgetAllBut(new Set(parts.flatMap(({ directory }) => directory.files.map(pathOf))));
  return { packs: packs.sort(byName), lost, faults, warnings };
}

/** Undefined for a pack that does not depend on them, so that it is not parsed again. */
function settingsOf(
  name: string,
  parts: readonly PackPart[],
  settings: NodeSettings,
): NodeSettings | undefined {
  const secrets = settings.secrets.filter(({ pack }) => pack === name);
  const hasOverrides = parts.some(({ directory }) =>
    directory.files.some((file) => roleOf(file.name).is === 'overrides'),
  );
  return hasOverrides || secrets.length > 0 ? { ...settings, secrets } : undefined;
}

function inputsOf({ directory, ...part }: PackPart): unknown {
  return [part, directory.path, directory.files.map((file) => fileInputs(file, part.level))];
}

function partsAt(
  place: PackLocation,
  { memory, cache }: { readonly memory: LastGoodCache; readonly cache: ParseCache },
  faults: PackError[],
  warnings: PackError[],
): PackPart[] {
  const isNeeded = place.level === 'core';
  let directories: PackDirectory[];
  try {
    directories = place.files
      ? textDirectories(place.path, place.files)
      : packDirectories(place.path, isNeeded);
  } catch (error) {
    if (isNeeded) throw error;
    faults.push({ pack: '', level: place.level, path: place.path, message: messageOf(error) });
    return [];
  }
  for (const { name: pack, path, skipped } of directories) {
    if (skipped) warnings.push({ pack, level: place.level, path, message: `${path}: ${skipped}.` });
  }
  return directories
    .filter(({ skipped, files }) => !skipped || files.length > 0)
    .filter((directory) => place.isHostOnly || !hasOnlyMonitors(directory))
    .map((directory) => readPart(place, directory, memory, cache));
}

/** Nodes never receive monitors, so these need no manifest. */
function hasOnlyMonitors({ name, files }: PackDirectory): boolean {
  return (
    files.length > 0 && files.every((file) => monitorNameOf(`${name}/${file.name}`) !== undefined)
  );
}

/** An overload without a manifest may be named after the pack or the pack's directory. */
function partsByPack(parts: readonly PackPart[]): Map<string, PackPart[]> {
  const names = new Set(packNames(parts));
  const nameOfDirectory = new Map(
    parts.flatMap(({ manifest, directory }) =>
      manifest === undefined ? [] : [[directory.name, manifest.name] as const],
    ),
  );
  const groups = new Map<string, PackPart[]>();
  for (const part of parts) {
    const name = names.has(part.name) ? part.name : (nameOfDirectory.get(part.name) ?? part.name);
    groups.set(name, [...(groups.get(name) ?? []), part]);
  }
  return groups;
}

function packNames(parts: readonly PackPart[]): string[] {
  return parts.flatMap(({ manifest }) => (manifest === undefined ? [] : [manifest.name]));
}

function faultsOf(pack: string, { level, directory, faults }: PackPart): PackError[] {
  return faults.map((message) => ({ pack, level, path: directory.path, message }));
}

function lostPack(
  name: string,
  parts: readonly PackPart[],
  known: readonly string[],
  faults: PackError[],
): LostPack {
  const [first] = parts;
  let reason = parts.flatMap((part) => part.faults)[0];
  if (reason === undefined && first !== undefined) {
    const { level, directory } = first;
    reason = `${directory.path}: no pack ${name} to override; ${didYouMean(name, known)}. A new pack needs a pack.yaml.`;
    faults.push({ pack: name, level, path: directory.path, message: reason, code: 'missing-pack' });
  }
  const collectors = parts.flatMap(({ directory }) =>
    directory.files
      .map(({ name: file }) => roleOf(file))
      .flatMap((role) => (role.is === 'collector' ? [role.name] : [])),
  );
  return { name, reason: reason ?? '', collectors: [...new Set(collectors)] };
}

function pathOf({ path }: { readonly path: string }): string {
  return path;
}

function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return left.name < right.name ? -1 : 1;
}
