import { roleOf } from './pack-file-role';

/** The JSON Schemas that the server offers as `/schemas/NAME.json`. */
export const PACK_SCHEMA_NAMES = [
  'pack',
  'parameters',
  'check',
  'watch',
  'detector',
  'role',
  'compliance',
  'rule-modes',
  'generator',
  'dashboard',
  'metric-rules',
] as const;

export type PackSchemaName = (typeof PACK_SCHEMA_NAMES)[number];

/** The parts of JSON Schema that the pack schemas use. */
export interface JsonSchema {
  type?: string | string[];
  description?: string;
  default?: unknown;
  const?: unknown;
  enum?: unknown[];
  pattern?: string;
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  required?: string[];
  items?: JsonSchema;
  anyOf?: JsonSchema[];
}

const BY_FOLDER: ReadonlyMap<string, PackSchemaName> = new Map([
  ['checks', 'check'],
  ['monitoring', 'check'],
  ['watches', 'watch'],
  ['detectors', 'detector'],
  ['roles', 'role'],
  ['compliance', 'compliance'],
  ['generators', 'generator'],
  ['dashboards', 'dashboard'],
  ['rules', 'metric-rules'],
]);

/** @param path in a revision, such as `linux/checks/memory.yaml` */
export function schemaNameOf(path: string): PackSchemaName | undefined {
  const [, ...parts] = path.split('/');
  const { is } = roleOf(parts.join('/'));
  if (is === 'parameters') return 'parameters';
  if (is === 'modes') return 'rule-modes';
  if (is === 'manifest') return parts[0]?.startsWith('pack.') ? 'pack' : undefined;
  return is === 'definition' || is === 'server' ? BY_FOLDER.get(parts[0] ?? '') : undefined;
}
