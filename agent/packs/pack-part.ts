import { z } from 'zod';
import {
  PACK_NAME_FORM,
  type PackFileKind,
  type PackLevel,
  type PackManifest,
  packManifest,
} from '@/common/base/pack';
import { RECORDINGS } from '@/common/packs/pack-recording';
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

const TODAYS_MANIFESTS = ['pack.yaml', 'pack.yml'];
const ORIGINAL_MANIFESTS = ['package.yml', 'package.yaml'];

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

const FOLDERS: Readonly<Record<string, PackFileKind>> = {
  detectors: 'detectors',
  checks: 'checks',
  monitoring: 'checks',
  watches: 'checks',
  roles: 'roles',
  dashboards: 'dashboards',
  compliance: 'compliance',
  installors: 'compliance',
  installers: 'compliance',
  generators: 'generators',
  devices: 'devices',
};

const PARAMETER_FILE = /^(?:parameters|parameters\/parameters)\.ya?ml$/;
const CODE_FILE = /^(collectors|functions|handlers)\/([^/]+)\.(?:ts|mjs)$/;

const CODE_KINDS = { collectors: 'collector', functions: 'function', handlers: 'handler' } as const;
/** Handler templates end in .tpl; generator templates may have any name. */
const TEMPLATE_FILE = /^(?:templates\/(.+\.tpl)|generators\/templates\/(.+))$/;
const DEFINITION_FILE = /^([^/]+)\/(.+)\.ya?ml$/;

/** A pack file's role, determined by its path. */
export type PackFileRole =
  | {
      readonly is:
        | 'parameters'
        | 'overrides'
        | 'manifest'
        | 'code'
        | 'recording'
        | 'server'
        | 'not-loaded';
    }
  | { readonly is: 'collector' | 'function' | 'handler' | 'template'; readonly name: string }
  | { readonly is: 'definition'; readonly kind: PackFileKind; readonly name: string };

export function roleOf(file: string): PackFileRole {
  if (/^parameter-overrides\.ya?ml$/.test(file)) return { is: 'overrides' };
  const plain = plainRoleOf(file);
  if (plain !== undefined) return { is: plain };
  const [, code, called] = file.endsWith('.d.ts') ? [] : (CODE_FILE.exec(file) ?? []);
  if (called !== undefined)
    return { is: CODE_KINDS[code as keyof typeof CODE_KINDS], name: called };
  const [, text, template = text] = TEMPLATE_FILE.exec(file) ?? [];
  if (template !== undefined) return { is: 'template', name: template };
  const [, folder = '', name] = DEFINITION_FILE.exec(file) ?? [];
  const kind = Object.hasOwn(FOLDERS, folder) ? FOLDERS[folder] : undefined;
  if (kind !== undefined && name !== undefined) return { is: 'definition', kind, name };
  return {
    is: /\.(?:py|ya?ml(?:\.txt)?)$|^(?:checks|watches|detectors|roles|compliance|rules)\/.+\.(?:json|toml|rules)$/i.test(
      file,
    )
      ? 'not-loaded'
      : 'code',
  };
}

/** The role of files that carry no definition name. */
function plainRoleOf(file: string): 'parameters' | 'manifest' | 'recording' | 'server' | undefined {
  if (PARAMETER_FILE.test(file)) return 'parameters';
  // Prometheus rule files and monitors are evaluated by the server.
  if (/^(?:rules|targets)\/.+\.ya?ml$/.test(file)) return 'server';
  if ([...TODAYS_MANIFESTS, ...ORIGINAL_MANIFESTS].includes(file)) return 'manifest';
  return file.startsWith(`${RECORDINGS}/`) ? 'recording' : undefined;
}
