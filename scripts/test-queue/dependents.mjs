// Finds the files that a change can affect.
import { posix } from 'node:path';

/** Imports, without those of types alone, and programs that are started by URL. */
const IMPORT =
  /^(?:import|export) (?!type )(?:[^;'=]*? from )?'([^']+)'|\b(?:import|new URL)\(\s*'([^']+)'/gm;
const COVERS = /^\/\/ Covers: (.+)$/gm;
const ENDINGS = ['', '.ts', '.tsx', '.mjs'];

/**
 * The paths that a test declares as `// Covers: PATH, PATH`, because it runs them as built programs
 * instead of importing them.
 * @param {string} text
 */
export function coveredPaths(text) {
  return [...text.matchAll(COVERS)].flatMap(([, list = '']) => list.split(/,\s*/));
}

/** @type {(file: string, path: string) => boolean} */
export function isWithin(file, path) {
  return file === path || file.startsWith(`${path}/`);
}

/**
 * @param {readonly string[]} changed paths, which may have been deleted
 * @param {ReadonlyMap<string, string>} sources the text of each source and test file
 * @returns {Map<string, number>} the affected files, with the number of imports between them and
 *   the nearest change
 */
export function dependentsOf(changed, sources) {
  const importers = importersIn(sources, new Set([...sources.keys(), ...changed]));
  const covering = [...sources].flatMap(([test, text]) =>
    coveredPaths(text).map((path) => ({ test, path })),
  );
  const distances = new Map(changed.map((file) => [file, 0]));
  // The iteration includes the entries that it adds, which makes it breadth-first.
  for (const [file, distance] of distances) {
    const tests = covering.filter(({ path }) => isWithin(file, path)).map(({ test }) => test);
    for (const dependent of [...(importers.get(file) ?? []), ...tests])
      if (!distances.has(dependent)) distances.set(dependent, distance + 1);
  }
  return distances;
}

/**
 * @param {ReadonlyMap<string, string>} sources
 * @param {ReadonlySet<string>} known
 */
function importersIn(sources, known) {
  /** @type {Map<string, string[]>} */
  const importers = new Map();
  for (const [file, text] of sources) {
    for (const [, imported, loaded] of text.matchAll(IMPORT)) {
      const name = imported ?? loaded ?? '';
      const stem = name.startsWith('@/') ? name.slice(2) : posix.join(posix.dirname(file), name);
      const target = ENDINGS.map((ending) => stem + ending).find((path) => known.has(path));
      if (target !== undefined) importers.set(target, [...(importers.get(target) ?? []), file]);
    }
  }
  return importers;
}
