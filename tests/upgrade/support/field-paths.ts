import { z } from 'zod';
import type { Untyped } from './processes';

/** Flattens a JSON Schema to fields, types and enum values. Schema names and descriptions are ignored. */
export function schemaPaths(name: string, start: Untyped, document: Untyped = start): string[] {
  function walk(path: string, schema: Untyped, seen: readonly string[]): string[] {
    if (typeof schema !== 'object') return [];
    const { $ref, properties = {}, prefixItems = [], anyOf = [], oneOf = [], allOf = [] } = schema;
    if ($ref !== undefined) {
      const target = $ref
        .split('/')
        .slice(1)
        .reduce((at: Untyped, key: string) => at[key], document);
      return seen.includes($ref) ? [] : walk(path, target, [...seen, $ref]);
    }
    const nested = [
      ...[...anyOf, ...oneOf, ...allOf].flatMap((variant) => walk(path, variant, seen)),
      ...Object.entries(properties).flatMap(([key, field]) => walk(`${path}.${key}`, field, seen)),
      ...[schema.items, ...prefixItems].flatMap((item) => walk(`${path}[]`, item, seen)),
      ...walk(`${path}.*`, schema.additionalProperties, seen),
    ];
    return [path, ...leaves(path, schema), ...nested];
  }
  return walk(name, start, []);
}

function leaves(path: string, schema: Untyped): string[] {
  const values = 'const' in schema ? [schema.const] : schema.enum;
  if (values !== undefined)
    return values.map((value: unknown) => `${path} = ${JSON.stringify(value)}`);
  return [schema.type ?? []].flat().map((type) => `${path}: ${type}`);
}

export function zodPaths(name: string, schema: z.ZodType): string[] {
  return schemaPaths(name, z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }));
}

/** The keys of a JSON value. Generated parts of a key, such as a node ID, become `*`. */
export function jsonPaths(
  path: string,
  value: unknown,
  generated: readonly string[] = [],
): string[] {
  if (typeof value !== 'object' || value === null) return [path];
  const step = (key: string) =>
    Array.isArray(value)
      ? '[]'
      : `.${generated.reduce((text, part) => text.replace(part, '*'), key)}`;
  return [
    path,
    ...Object.entries(value).flatMap(([key, item]) => jsonPaths(path + step(key), item, generated)),
  ];
}
