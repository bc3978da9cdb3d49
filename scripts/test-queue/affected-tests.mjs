// Chooses the tests for a change.
import { dependentsOf } from './dependents.mjs';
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
 * All affected quick tests, and of the other affected files the nearest that fit in the time.
 * @param {Change} change
 * @param {{ seconds: number, cores: number }} budget
 * @returns {{ quick: string[] | 'all', chosen: string[], omitted: string[] }}
 */
export function affectedTests({ changed, sources, quickFiles, otherFiles, timings }, budget) {
  const distances = dependentsOf(changed, sources);
  /** @param {string} file */
  const isTraceable = (file) =>
    file.endsWith('.md') || (/\.(?:tsx?|mjs)$/.test(file) && !NOT_ONLY_IMPORTED.test(file));
  const quick = changed.every(isTraceable)
    ? quickFiles.filter((file) => distances.has(file) || READERS.test(file))
    : 'all';

  /** @type {(a: string, b: string) => number} */
  const nearestFirst = (a, b) =>
    (distances.get(a) ?? 0) - (distances.get(b) ?? 0) ||
    timingOf(a, timings).cpuSeconds - timingOf(b, timings).cpuSeconds;
  /** @type {string[]} */
  const chosen = [];
  /** @type {string[]} */
  const omitted = [];
  for (const file of otherFiles.filter((each) => distances.has(each)).sort(nearestFirst)) {
    const costs = [...chosen, file].map((each) => timingOf(each, timings));
    const fits = estimateSeconds(costs, budget.cores) <= budget.seconds;
    (fits || changed.includes(file) ? chosen : omitted).push(file);
  }
  return { quick, chosen, omitted };
}
