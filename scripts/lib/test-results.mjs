/**
 * @typedef {object} TestResult
 * @property {string} file
 * @property {string} name
 * @property {string} state `passed`, `failed`, `skipped`, `pending` or `retried`
 * @property {number} durationMs
 * @property {string} [reason] why it was skipped
 */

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
  const retried = results.filter(({ state }) => state === 'retried');
  const skipped = results.filter(
    (result) => result.state !== 'retried' && !ran.has(titleOf(result)),
  );
  const lines = [
    ...skipped.map(
      (result) => `Skipped: ${titleOf(result)}${result.reason ? ` (${result.reason})` : ''}`,
    ),
    ...retried.map((result) => `Retried: ${titleOf(result)}`),
    ...failed.map((result) => `Failed: ${titleOf(result)}`),
    `${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ];
  return { text: `${lines.join('\n')}\n`, skipped };
}
