import { z } from 'zod';
import {
  PACK_NAME_FORM,
  type PackLevel,
  type PackManifest,
  packManifest,
} from '@/common/base/pack';
import { ORIGINAL_MANIFESTS, TODAYS_MANIFESTS } from '@/common/packs/pack-file-role';
import type { LastGoodCache } from './last-good-cache';
import type { PackLocation } from './pack-locations';
import type { PackDirectory, PackEntry } from './pack-source';
import { fileInputs, ParseCache } from './parse-cache';
import { type GoodRead, readLastGood } from './read-last-good';
import { schemaError, shown } from './schema-error';
import { readYaml } from './yaml-text';

/** One level of one pack. */
export interface PackPart {
  readonly name: string;
  readonly level: PackLevel;
  readonly directory: PackDirectory;
  /** Absent if the directory only overloads a lower level. */
  readonly manifest: PackManifest | undefined;
  /** It has a manifest, whether or not that can be read. */
  readonly hasManifest: boolean;
  /** In the original's format, with `package.yml`. */
  readonly isOriginal: boolean;
  readonly faults: readonly string[];
  /** It came from the server. */
  readonly isPushed: boolean;
  /** The server never sees it. */
  readonly isHostOnly: boolean;
}

/** Only these keys of the original's manifest are used. Others are ignored. */
const originalManifest = z.looseObject({
  name: z.string().regex(PACK_NAME_FORM, 'expected lower-case letters, digits and -'),
  version: z.union([z.string(), z.number()]).optional(),
  description: z.string().optional(),
  topics: z.array(z.string()).nullish(),
  keywords: z.array(z.string()).nullish(),
});

export function readPart(
  { level, isPushed, isHostOnly }: Omit<PackLocation, 'path'>,
  directory: PackDirectory,
  memory: LastGoodCache,
  cache = new ParseCache(),
): PackPart {
  const { name, files } = directory;
  const today = files.find((file) => TODAYS_MANIFESTS.includes(file.name));
  const original = files.find((file) => ORIGINAL_MANIFESTS.includes(file.name));
  const entry = today ?? original;
  const problems =
    directory.problem === undefined ? [] : [`${directory.path}: ${directory.problem}.`];
  const part = {
    level,
    directory,
    isPushed: isPushed === true,
    isHostOnly: isHostOnly === true,
    isOriginal: today === undefined && original !== undefined,
  };
  if (entry === undefined) {
    const missing = level === 'core' ? [`${directory.path}/pack.yaml:1:1: file not found.`] : [];
    const hasManifest = level === 'core';
    return { ...part, name, manifest: undefined, hasManifest, faults: [...problems, ...missing] };
  }
  const { read, faults } = cache.reuse(fileInputs(entry, level), () =>
    readManifest(entry, directory, memory, part.isOriginal),
  );
  return {
    ...part,
    name: read?.name ?? name,
    manifest: read,
    hasManifest: true,
    faults: [...problems, ...faults],
  };
}

function readManifest(
  entry: PackEntry,
  directory: PackDirectory,
  memory: LastGoodCache,
  isOriginal: boolean,
): GoodRead<PackManifest> {
  return readLastGood(entry, memory, (text) => {
    const { value, at } = readYaml(entry.path, text, isOriginal ? '1.1' : '1.2');
    const fault = schemaError(isOriginal ? originalManifest : packManifest, value, at);
    if (fault !== undefined) return { read: undefined, faults: [fault] };
    if (isOriginal) return { read: fromOriginal(originalManifest.parse(value)), faults: [] };
    const manifest = packManifest.parse(value);
    if (manifest.name === directory.name) return { read: manifest, faults: [] };
    const wrong = `${at(['name'])}: name: expected ${shown(directory.name)} to match the directory name, found ${shown(manifest.name)}.`;
    return { read: undefined, faults: [wrong] };
  });
}

function fromOriginal({
  name,
  version = '0.0.0',
  description,
  topics,
  keywords,
}: z.output<typeof originalManifest>): PackManifest {
  return {
    name,
    version: String(version),
    summary: description || name,
    topics: topics ?? [],
    keywords: keywords ?? [],
  };
}
