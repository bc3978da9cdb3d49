import { z } from 'zod';
import { type NodeRefRule, nodeRefRules } from '@/common/base/node-ref';

/** An input field that holds a node's ID or name, or a list of them. */
export interface NodeRefField {
  /** Object keys. Lists on the way are not part of it. */
  readonly path: readonly string[];
  readonly rule: NodeRefRule;
}

/** @returns one ID for each reference, in order */
export type ResolveNodeRefs = (refs: readonly string[], rule: NodeRefRule) => Promise<string[]>;

/** The fields that use a schema of common/base/node-ref.ts. A transform must not move them. */
export function nodeRefFields(schema: unknown, path: readonly string[] = []): NodeRefField[] {
  if (!(schema instanceof z.ZodType)) return [];
  const rule = nodeRefRules.get(schema);
  if (rule !== undefined) return [{ path, rule }];
  if (schema instanceof z.ZodObject)
    return Object.entries(schema.shape).flatMap(([key, one]) => nodeRefFields(one, [...path, key]));
  return partsOf(schema).flatMap((part) => nodeRefFields(part, path));
}

function partsOf(schema: z.ZodType): readonly unknown[] {
  if (schema instanceof z.ZodArray) return [schema.element];
  if (schema instanceof z.ZodUnion) return schema.options;
  if (schema instanceof z.ZodPipe) return [schema.in, schema.out];
  return 'innerType' in schema.def ? [schema.def.innerType] : [];
}

/** A copy of a parsed input that has IDs in the field. */
export async function withNodeIds(
  value: unknown,
  field: NodeRefField,
  resolve: ResolveNodeRefs,
): Promise<unknown> {
  const [key, ...path] = field.path;
  if (key === undefined) return idsOf(value, field.rule, resolve);
  if (Array.isArray(value))
    return Promise.all(value.map((item) => withNodeIds(item, field, resolve)));
  if (typeof value !== 'object' || value === null || !(key in value)) return value;
  const resolved = await withNodeIds(Reflect.get(value, key), { ...field, path }, resolve);
  return { ...value, [key]: resolved };
}

async function idsOf(
  value: unknown,
  rule: NodeRefRule,
  resolve: ResolveNodeRefs,
): Promise<unknown> {
  // A node that is listed by name and by ID must not be acted on twice.
  if (Array.isArray(value)) return [...new Set(await resolve(value, rule))];
  const { prefix = '' } = rule;
  if (typeof value !== 'string' || value === prefix || !value.startsWith(prefix)) return value;
  const [id] = await resolve([value.slice(prefix.length)], rule);
  return `${prefix}${id}`;
}
