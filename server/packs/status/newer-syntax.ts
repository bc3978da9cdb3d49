import { parameterDefinition } from '@/common/base/parameter';
import { parseYamlValue } from '@/common/base/parse-yaml';
import { referencesIn } from '@/common/compliance/command-references';
import { readCompliance } from '@/common/compliance/read-compliance';
import { roleOf } from '@/common/packs/pack-file-role';
import type { PackFileText } from '@/common/packs/pack-revision';
import {
  GENERATOR_KEYS,
  PARAMETER_KEYS,
  RELEASED_PARAMETER_TYPES,
  RULE_FILE_KEYS,
  RULE_KEYS,
  RULE_TYPE_ALIASES,
  RULE_TYPE_KEYS,
  RULE_TYPE_KEYS_OF_0_4,
} from './released-keys';
import { ifValid } from './unsupported-setting-queries';

type Mapping = Readonly<Record<string, unknown>>;

export const COMMAND_REFERENCES = 'references in commands';

const ADDED_KEYS: Readonly<Record<string, readonly string[]>> = {
  manifest: ['service', 'discovered_services'],
  checks: ['traits', 'explained_by', 'reason_code'],
  roles: ['name', 'port', 'probe'],
};

/**
 * Names what a file uses that agents up to version 0.3.0 do not support.
 * @param secrets the secret parameters of its pack
 */
export function newerSyntax({ path, text }: PackFileText, secrets: readonly string[]): string[] {
  const role = roleOf(path.slice(path.indexOf('/') + 1));
  const secretsIn = (source: string): string[] =>
    secrets
      .filter((name) => new RegExp(`parameters\\W{1,3}${name}\\b`).test(source))
      .map((name) => `the secret ${name}`);
  if (role.is === 'template' && !path.includes('/generators/')) return [];
  if (role.is === 'template')
    return [...secretsIn(text), ...new Set(text.match(/\b(?:service|enrolled)_members(?=\s*\()/g))];
  const kind = role.is === 'definition' ? role.kind : role.is;
  const added = ADDED_KEYS[path.endsWith('/pack.yaml') ? 'manifest' : kind];
  if (added === undefined && !['parameters', 'generators', 'compliance'].includes(kind)) return [];
  const content: Mapping = Object(ifValid(() => parseYamlValue(path, text)));
  if (added !== undefined) return [...added.filter((key) => key in content), ...inService(content)];
  if (kind === 'parameters') return [...new Set(Object.values(content).flatMap(inParameter))];
  const keys = kind === 'generators' ? inGenerator(content) : inRuleFile(content);
  return [...new Set(keys), ...secretsIn(ifValid(() => JSON.stringify(content)) ?? '')];
}

/** Whether a result of `newerSyntax` is a key of a rule type that version 0.4.0 lacks too. */
export function isNewRuleKey(syntax: string): boolean {
  const [, type = '', key] = /^([\w-]+)\.(.+)$/.exec(syntax) ?? [];
  const known = RULE_TYPE_KEYS_OF_0_4.get(RULE_TYPE_ALIASES[type] ?? type) ?? '';
  return key !== undefined && !known.split(' ').includes(key);
}

function keysBeyond(known: string, value: unknown): string[] {
  return Object.keys(Object(value)).filter((key) => !known.split(' ').includes(key));
}

function inService({ service }: Mapping): string[] {
  return 'probe' in Object(service) ? ['probe'] : [];
}

function inParameter(written: unknown): string[] {
  const type = parameterDefinition.safeParse(written).data?.type;
  if (type === undefined) return [];
  const isKnown = RELEASED_PARAMETER_TYPES.split(' ').includes(type);
  return [...(isKnown ? [] : [`type: ${type}`]), ...keysBeyond(PARAMETER_KEYS, written)];
}

/** Every version ignores additional top-level keys in the original's form. */
function inGenerator(content: Mapping): string[] {
  const { command, check } = Object(content.generator ?? content);
  const keys = 'generator' in content ? [] : keysBeyond(GENERATOR_KEYS, content);
  return [...keys, ...inCommands([command, check].flat().map(String))];
}

function inCommands(words: readonly string[]): string[] {
  return referencesIn(words).length > 0 ? [COMMAND_REFERENCES] : [];
}

function inRuleFile(content: Mapping): string[] {
  const root = ['compliance', 'installor'].find((key) => key in content);
  const { enabled: _enabled, ...document }: Mapping = root ? Object(content[root]) : content;
  const read = readCompliance({ document, root, name: 'rules' });
  if ('problem' in read) return [];
  const written: unknown[] = [document.rules ?? document.rule].flat();
  const inRules = read.rules.flatMap(({ type, environments }, at) => {
    const known = RULE_TYPE_KEYS.get(RULE_TYPE_ALIASES[type] ?? type);
    if (known === undefined) return [type];
    return [
      ...keysBeyond(`${RULE_KEYS} packages services ${type}`, written[at]),
      ...environments
        .flatMap(({ parameters }) => keysBeyond(known, parameters))
        .map((key) => `${type}.${key}`),
      ...inCommands(environments.flatMap(({ postCommands }) => postCommands.flat())),
    ];
  });
  return [...(root ? [] : keysBeyond(RULE_FILE_KEYS, document)), ...inRules];
}
