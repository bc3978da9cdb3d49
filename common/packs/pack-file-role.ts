import type { PackFileKind } from '@/common/base/pack';
import { RULE_MODES_FILE } from '@/common/compliance/rule-modes';
import { RECORDINGS } from './pack-recording';

export const TODAYS_MANIFESTS: readonly string[] = ['pack.yaml', 'pack.yml'];
export const ORIGINAL_MANIFESTS: readonly string[] = ['package.yml', 'package.yaml'];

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
        | 'modes'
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
function plainRoleOf(
  file: string,
): 'parameters' | 'modes' | 'manifest' | 'recording' | 'server' | undefined {
  if (file === RULE_MODES_FILE) return 'modes';
  if (PARAMETER_FILE.test(file)) return 'parameters';
  // Prometheus rule files and monitors are evaluated by the server.
  if (/^(?:rules|targets)\/.+\.ya?ml$/.test(file)) return 'server';
  if ([...TODAYS_MANIFESTS, ...ORIGINAL_MANIFESTS].includes(file)) return 'manifest';
  return file.startsWith(`${RECORDINGS}/`) ? 'recording' : undefined;
}
