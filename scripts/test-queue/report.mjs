// The verdict of a run, and what it cost.
import { readFileSync } from 'node:fs';
import { summarize } from '../lib/test-results.mjs';

/** @typedef {import('./run-job.mjs').Outcome} Outcome */

/** Test files that need something that .ci/run cannot install. */
const MAY_SKIP = [
  // A network interface besides loopback.
  'tests/server/api/http/listen.test.ts',
  'tests/server/api/http/public-urls.test.ts',
];
const LOG_LINES = 120;

/**
 * @param {readonly Outcome[]} outcomes
 * @param {{ allowsSkips: boolean, maySkip?: readonly string[], omissions?: string }} options
 * @returns {{ text: string, hasPassed: boolean }}
 */
export function report(outcomes, { allowsSkips, maySkip = [], omissions }) {
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  // A job can fail without a failed test: a linter, a crash, the deadline.
  const jobFailures = failed
    .filter(({ tests }) => tests.every(({ state }) => state !== 'failed'))
    .map(({ job, failure = '' }) => ({
      file: job.name,
      name: failure,
      state: 'failed',
      durationMs: 0,
    }));
  const { text, skipped } = summarize([...outcomes.flatMap(({ tests }) => tests), ...jobFailures]);
  const expected = [...MAY_SKIP, ...maySkip];
  const unexpected = new Set(
    skipped.map(({ file }) => file).filter((file) => !allowsSkips && !expected.includes(file)),
  );
  const lines = [...failed.flatMap(endOfLog), '', ...costTable(outcomes), ''];
  if (omissions) lines.push(omissions, '');
  if (unexpected.size > 0)
    lines.push(
      `Unexpected skips in ${[...unexpected].join(', ')}. Install what they need in .ci/run.`,
    );
  return {
    text: `${lines.join('\n')}\n${text}`,
    hasPassed: failed.length === 0 && unexpected.size === 0,
  };
}

/** @param {Outcome} outcome */
function endOfLog({ job, log }) {
  if (log === undefined) return [];
  return [
    '',
    `── ${job.name}: end of ${log} ──`,
    ...readFileSync(log, 'utf8').split('\n').slice(-LOG_LINES),
  ];
}

/** @param {readonly Outcome[]} outcomes */
function costTable(outcomes) {
  /** @type {Map<string, number[]>} */
  const rows = new Map();
  for (const { job, usage } of outcomes) {
    if (usage === undefined) continue;
    const name = job.suite ?? job.name;
    const [cpu = 0, duration = 0] = rows.get(name) ?? [];
    rows.set(name, [cpu + usage.cpuSeconds, duration + usage.seconds]);
  }
  if (rows.size === 0) return [];
  /** @type {(name: string, cells: readonly string[]) => string} */
  const row = (name, cells) => name.padEnd(22) + cells.map((cell) => cell.padStart(16)).join('');
  return [
    row('Suite', ['CPU seconds', 'Seconds alone']),
    ...[...rows].sort().map(([name, cells]) =>
      row(
        name,
        cells.map((cell) => cell.toFixed(0)),
      ),
    ),
  ];
}
