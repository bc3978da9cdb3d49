// npm run test:all [-- NAME...] [--record]: runs every check and suite from one queue, or the jobs
// and files whose names contain a NAME. --record saves their costs in tests/timings.tsv.
// npm run test:changed [-- --since COMMIT] [--minutes N]: runs what a change touches.
// --list prints the jobs instead of running them.
import { setMaxListeners } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { checkNode, root, setUpSources } from './lib/set-up.mjs';
import { run, ScriptError } from './lib/stages.mjs';
import { planJobs } from './test-queue/jobs.mjs';
import { report } from './test-queue/report.mjs';
import { filesToRetry, mergeRetry } from './test-queue/retry.mjs';
import { canIsolate, runJob } from './test-queue/run-job.mjs';
import { runQueue } from './test-queue/run-queue.mjs';
import { longestFirst } from './test-queue/schedule.mjs';
import { selectAll, selectChanged } from './test-queue/selection.mjs';
import { PACKAGES } from './test-queue/suites.mjs';
import { readTimings, writeTimings } from './test-queue/timings.mjs';

/** @typedef {import('./test-queue/schedule.mjs').Job} Job */

const RESULTS = join(root, 'var/test-results');

run(async () => {
  checkNode();
  const { values, positionals } = readOptions();
  const deadlineMinutes = positive('OPSBRO_CI_MINUTES', process.env.OPSBRO_CI_MINUTES ?? '87');
  await setUpSources();
  const timings = readTimings();
  const { steps, files } = values.changed
    ? await selectChanged(values.since, positive('--minutes', values.minutes), timings)
    : await selectAll(positionals);
  const jobs = planJobs(steps, files, timings);
  if (values.list) {
    const names = longestFirst(jobs).flatMap((job) => job.files ?? job.name);
    console.log(names.join('\n'));
    return;
  }

  const runJobs = startRun(deadlineMinutes);
  const first = await runJobs(jobs, availableParallelism());
  const isComplete = !values.changed && positionals.length === 0;
  const failed = isComplete ? filesToRetry(first) : [];
  const retries = planJobs(
    [],
    new Map([...files].filter(([file]) => failed.includes(file))),
    timings,
  )
    .filter(({ isPreparation }) => !isPreparation)
    .map((job) => ({ ...job, name: `retry ${job.name}`, needs: [] }));
  const outcomes = mergeRetry(first, await runJobs(retries, 0));
  const measured = first.flatMap((outcome) => (outcome.failure ? [] : [outcome.timings]));
  writeTimings(Object.assign({}, ...measured), join(RESULTS, 'timings.tsv'));
  if (values.record) writeTimings(Object.assign(isComplete ? {} : timings, ...measured));
  // Many tests need root, and some run only in the PostgreSQL job.
  const allowsSkips = !isComplete || process.getuid?.() !== 0;
  const { text, hasPassed } = report(outcomes, { allowsSkips });
  process.stdout.write(text);
  process.exitCode = hasPassed ? 0 : 1;
});

function readOptions() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        changed: { type: 'boolean' },
        since: { type: 'string' },
        minutes: { type: 'string', default: '5' },
        list: { type: 'boolean' },
        record: { type: 'boolean' },
      },
    });
  } catch (error) {
    throw new ScriptError(`${/** @type {Error} */ (error).message}\nSee CONTRIBUTING.md.`);
  }
}

/** @type {(name: string, text: string) => number} */
function positive(name, text) {
  if (Number(text) > 0 && Number(text) <= 1_440) return Number(text);
  throw new ScriptError(
    `Invalid ${name} "${text}". Use a number of minutes up to 1440, such as 10.`,
  );
}

/**
 * Empties the results, and starts the deadline.
 * @param {number} deadlineMinutes
 * @returns {(jobs: readonly Job[], cores: number) => ReturnType<typeof runQueue>}
 */
function startRun(deadlineMinutes) {
  for (const directory of [RESULTS, PACKAGES.OPSBRO_TEST_PACKAGES])
    rmSync(directory, { recursive: true, force: true });
  mkdirSync(RESULTS, { recursive: true });
  const controller = new AbortController();
  const { signal } = controller;
  // Each running job listens.
  setMaxListeners(0, signal);
  const late = `stopped after ${deadlineMinutes} minutes (OPSBRO_CI_MINUTES)`;
  setTimeout(() => controller.abort(late), deadlineMinutes * 60_000).unref();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(name, () => controller.abort('interrupted'));
  const hasNamespaces = canIsolate();
  if (!hasNamespaces)
    console.log('Jobs cannot be isolated without root, so they run one at a time.');

  /** @param {Job} job */
  async function run(job) {
    const startedMs = performance.now();
    const isIsolated = job.isIsolated && hasNamespaces;
    const outcome = await runJob({ ...job, isIsolated }, RESULTS, signal);
    const seconds = Math.round((performance.now() - startedMs) / 1_000);
    const minute = (performance.now() / 60_000).toFixed(1).padStart(5);
    const verdict = outcome.failure === undefined ? 'passed' : `FAILED (${outcome.failure})`;
    console.log(`${minute} min  ${job.name}: ${verdict} in ${seconds} s`);
    return { ...outcome, job };
  }
  return (jobs, cores) => runQueue(jobs, { cores: hasNamespaces ? cores : 0, signal, run });
}
