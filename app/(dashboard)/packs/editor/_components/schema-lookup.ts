import { type JsonSchema, schemaNameOf } from '@/common/packs/pack-schema';

/** Stands for any entry of a list in a key path. */
export const LIST_ENTRY = '-';

const loaded = new Map<string, JsonSchema>();

/** Undefined if the file has no schema, or the server is unreachable. */
export async function loadSchema(path: string): Promise<JsonSchema | undefined> {
  const name = schemaNameOf(path);
  if (name === undefined) return undefined;
  if (!loaded.has(name)) {
    const response = await fetch(`/schemas/${name}.json`).catch(() => undefined);
    if (response?.ok) loaded.set(name, await response.json());
  }
  return loaded.get(name);
}

/** The alternative schemas of the value at a key path. */
export function schemasAt(root: JsonSchema, keys: readonly string[]): JsonSchema[] {
  return keys.reduce(
    (schemas, key) => schemas.flatMap((schema) => alternatives(childOf(schema, key))),
    alternatives(root),
  );
}

export function propertiesOf(schemas: readonly JsonSchema[]): [string, JsonSchema][] {
  return schemas.flatMap(({ properties = {} }) => Object.entries(properties));
}

/** The values that can be listed: those of enumerations, and Booleans. */
export function choicesOf(schemas: readonly JsonSchema[]): string[] {
  const choices = schemas.flatMap((schema): unknown[] => {
    if (schema.type === 'boolean') return [true, false];
    return schema.enum ?? ('const' in schema ? [schema.const] : []);
  });
  return [...new Set(choices.map(String))];
}

export function helpOf({ description = '', default: fallback }: JsonSchema): string {
  const isShown = ['string', 'number', 'boolean'].includes(typeof fallback) && fallback !== '';
  return isShown && !/default/i.test(description)
    ? `${description} Default: ${fallback}.`
    : description;
}

function childOf(schema: JsonSchema, key: string): JsonSchema | undefined {
  const { items, properties = {}, additionalProperties } = schema;
  if (key === LIST_ENTRY) return items;
  if (Object.hasOwn(properties, key)) return properties[key];
  return typeof additionalProperties === 'object' ? additionalProperties : undefined;
}

function alternatives(schema: JsonSchema | undefined): JsonSchema[] {
  return schema === undefined ? [] : [schema, ...(schema.anyOf ?? []).flatMap(alternatives)];
}
