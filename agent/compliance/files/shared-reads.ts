import type { FileReader } from './file-reader';

/** A rule with `for_each` may read more large files than fit the heap. */
const KEPT_LENGTH_MAX = 8_192;

/** Reads each path once. Use it only for rules that are inspected together, and then discard it. */
export function sharingReads({ facts, text, names, link, ...rest }: FileReader): FileReader {
  return { ...rest, facts: once(facts), text: once(text), names: once(names), link: once(link) };
}

function once<Found>(read: (path: string) => Promise<Found>): (path: string) => Promise<Found> {
  const results = new Map<string, Promise<Found>>();
  return async (path) => {
    const result = results.get(path) ?? read(path);
    results.set(path, result);
    const found = await result;
    if (typeof found === 'string' && found.length > KEPT_LENGTH_MAX) results.delete(path);
    return found;
  };
}
