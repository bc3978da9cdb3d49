/**
 * @typedef {object} TestResult
 * @property {string} file
 * @property {string} name
 * @property {'passed' | 'failed' | 'skipped' | 'pending' | 'retried'} state
 * @property {number} retries
 * @property {number} durationMs
 */

/** A failure whose file ran again. */
const RETRIED = 'retried';

/** @param {TestResult} result */
const titleOf = ({ file, name }) => `${file} > ${name}`;

/**
 * Combines the results of one or more suites. A test counts as skipped only if no suite ran it.
 * @param {readonly TestResult[]} results
 * @returns {{ text: string, skipped: TestResult[] }}
 */
export function summarize(results) {
  const passed = results.filter(({ state }) => state === 'passed');
  const failed = results.filter(({ state }) => state === 'failed');
  const ran = new Set([...passed, ...failed].map(titleOf));
  const skipped = results.filter((result) => result.state !== RETRIED && !ran.has(titleOf(result)));
  const retried = results.filter(
    ({ state, retries }) => state === RETRIED || (state === 'passed' && retries > 0),
  );
  const lines = [
    ...skipped.map((result) => `Skipped: ${titleOf(result)}`),
    ...retried.map((result) => `Retried: ${titleOf(result)}`),
    ...failed.map((result) => `Failed: ${titleOf(result)}`),
    `${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ];
  return { text: `${lines.join('\n')}\n`, skipped };
}

/** More failed files than this indicate a real fault, which a retry would only delay. */
const RETRIED_FILES_MAX = 4;

/**
 * The files to run again, or none if that could not clear every failure.
 * @param {readonly TestResult[]} results
 * @returns {string[]}
 */
export function filesToRetry(results) {
  const isUnfinished = results.some(({ state }) => state === 'pending');
  const files = new Set(results.filter(({ state }) => state === 'failed').map(({ file }) => file));
  return isUnfinished || files.has('') || files.size > RETRIED_FILES_MAX ? [] : [...files];
}

/**
 * Replaces the results of the files that ran again, and keeps their first failures for the summary.
 * @param {readonly TestResult[]} first
 * @param {readonly TestResult[]} second
 * @returns {TestResult[]}
 */
export function mergeRetry(first, second) {
  const files = new Set(second.map(({ file }) => file));
  return first
    .flatMap((result) => {
      if (!files.has(result.file)) return [result];
      return result.state === 'failed' ? [{ ...result, state: RETRIED }] : [];
    })
    .concat(second);
}
