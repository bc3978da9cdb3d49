// A few failed files run once more on the idle machine. The summary lists each, as a bug to fix.

/** @typedef {import('./run-job.mjs').Outcome} Outcome */

/** More failed files than this indicate a real fault, which a retry would only delay. */
const FILES_MAX = 4;
/** Two lock holders must fail the run even once. */
const NEVER = 'tests/hosts/coordination.test.ts';

/** @param {Outcome} outcome */
function failedFiles({ tests }) {
  return [...new Set(tests.filter(({ state }) => state === 'failed').map(({ file }) => file))];
}

/**
 * @param {readonly Outcome[]} outcomes
 * @returns {string[]} none if a retry could not clear every failure
 */
export function filesToRetry(outcomes) {
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  /** Only files that start real programs can be starved. @param {Outcome} outcome */
  const canRetry = (outcome) =>
    outcome.job.suite !== 'server' &&
    outcome.job.files?.every((file) => outcome.tests.some((test) => test.file === file)) &&
    outcome.tests.every(({ state }) => state !== 'pending') &&
    failedFiles(outcome).length > 0 &&
    failedFiles(outcome).every((file) => file !== NEVER && outcome.job.files?.includes(file));
  const files = failed.flatMap(failedFiles);
  return failed.every(canRetry) && files.length <= FILES_MAX ? files : [];
}

/**
 * Replaces the results of the files that ran again, and keeps their first failures for the summary.
 * @param {readonly Outcome[]} first
 * @param {readonly Outcome[]} second of all of `filesToRetry(first)`
 * @returns {Outcome[]}
 */
export function mergeRetry(first, second) {
  const files = second.flatMap(({ job }) => job.files ?? []);
  if (files.length === 0) return [...first];
  const kept = first.map((outcome) => ({
    ...outcome,
    failure: undefined,
    tests: outcome.tests.flatMap((test) => {
      if (!files.includes(test.file)) return [test];
      return test.state === 'failed' ? [{ ...test, state: 'retried' }] : [];
    }),
  }));
  return [...kept, ...second];
}
