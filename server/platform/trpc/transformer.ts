import superjson, { type SuperJSONResult } from 'superjson';

/**
 * Compatible with the clients' superjson, but allows any key in responses. superjson treats a
 * process or label named `constructor` as an attack, which would break every page that shows its
 * node. Responses are plain JSON anyway.
 */
export const transformer = {
  serialize(value: unknown): SuperJSONResult {
    if (isJson(value)) return { json: value };
    try {
      return superjson.serialize(value);
    } catch (error) {
      if (error instanceof Error && error.message.startsWith('Detected property ')) {
        return { json: JSON.parse(JSON.stringify(value)) };
      }
      throw error;
    }
  },
  deserialize: superjson.deserialize,
};

/**
 * Whether plain JSON preserves the value. superjson tracks the path of every number, and a chart
 * has 50,000.
 */
function isJson(value: unknown): value is SuperJSONResult['json'] {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (Array.isArray(value)) return value.every(isJson);
  const isPlain = typeof value === 'object' && Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && Object.values(value).every(isJson);
}
