// Chooses the tests for a change.
import { dependentsOf, isWithin } from './dependents.mjs';
import { PATH_TABLE } from './path-table.mjs';
import { estimateSeconds } from './schedule.mjs';
import { timingOf } from './timings.mjs';

/** Quick tests that read the source tree instead of importing it. */
const READERS = /^tests\/(?:docs\/|tidy\.|scripts\/(?:portable-paths|test-coverage))/;
/** Code that tests also load by its path, or through their configuration. */
const NOT_ONLY_IMPORTED =
  /^(?:packs|examples|tests\/(?:support|fixtures))\/|^[^/]+$|vitest\.config/;

/**
 * @typedef {object} Change
 * @property {readonly string[]} changed
 * @property {ReadonlyMap<string, string>} sources
 * @property {readonly string[]} quickFiles
 * @property {readonly string[]} otherFiles of the suites that start real programs
 * @property {Readonly<Record<string, import('./schedule.mjs').Timing>>} timings
 */

/**
 * All affected quick tests, the changed tests and those that the path table requires, and of the
 * other affected files the nearest that fit in the time.
 * @param {Change} change
 * @param {{ seconds: number, cores: number }} budget
 * @returns {{ quick: string[] | 'all', chosen: string[], omitted: string[], runsPostgres: boolean }}
 */
export function affectedTests({ changed, sources, quickFiles, otherFiles, timings }, budget) {
  const distances = dependentsOf(changed, sources);
  /** @param {string} file */
  const isTraceable = (file) =>
    file.endsWith('.md') || (/\.(?:tsx?|mjs)$/.test(file) && !NOT_ONLY_IMPORTED.test(file));
  const quick = changed.every(isTraceable)
    ? quickFiles.filter((file) => distances.has(file) || READERS.test(file))
    : 'all';

  const rules = PATH_TABLE.filter(({ paths }) => changed.some((file) => isInAny(file, paths)));
  const required = otherFiles.filter(
    (file) => changed.includes(file) || rules.some(({ runs }) => isInAny(file, runs)),
  );
  const optional = otherFiles
    .filter((file) => distances.has(file) || rules.some(({ affects }) => isInAny(file, affects)))
    .filter((file) => !required.includes(file));

  /** @type {(file: string) => number} */
  const distance = (file) => distances.get(file) ?? Number.MAX_SAFE_INTEGER;
  /** @type {(a: string, b: string) => number} */
  const nearestFirst = (a, b) =>
    distance(a) - distance(b) || timingOf(a, timings).cpuSeconds - timingOf(b, timings).cpuSeconds;
  /** @type {string[]} */
  const fitting = [];
  /** @type {string[]} */
  const omitted = [];
  for (const file of optional.sort(nearestFirst)) {
    const costs = [...fitting, file].map((each) => timingOf(each, timings));
    (estimateSeconds(costs, budget.cores) <= budget.seconds ? fitting : omitted).push(file);
  }
  const runsPostgres = rules.some((rule) => rule.runsPostgres);
  return { quick, chosen: [...required, ...fitting], omitted, runsPostgres };
}

/** @type {(file: string, paths?: readonly string[]) => boolean} */
function isInAny(file, paths = []) {
  return paths.some((path) => isWithin(file, path));
}
