import superjson, { type SuperJSONResult } from 'superjson';

/**
 * superjson, as clients have it, except that no key is refused on the way out. A machine may well
 * have a process or a label that is called `constructor`, and one such name, which superjson takes
 * for an attack, would make every page that shows its node fail. Answers are plain JSON anyway.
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
 * Whether JSON alone brings it across as it is. superjson notes the path of every number that it meets,
 * and a chart has fifty thousand.
 */
function isJson(value: unknown): value is SuperJSONResult['json'] {
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0);
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (Array.isArray(value)) return value.every(isJson);
  const isPlain = typeof value === 'object' && Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && Object.values(value).every(isJson);
}
