// npm run test:gate: runs the fixed set that must pass before a merge.
// npm run test:all [-- NAME... | --resume]: runs every check and suite, or the jobs and files whose
// names contain a NAME. --resume continues an interrupted run of everything.
// npm run test:changed [-- --since COMMIT] [--minutes N]: runs what a change touches.
// --list prints the jobs instead of running them. --record saves their costs in tests/timings.tsv.
import { setMaxListeners } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { checkNode, root, setUpSources } from './lib/set-up.mjs';
import { run, ScriptError } from './lib/stages.mjs';
import { planJobs } from './test-queue/jobs.mjs';
import { readProgress, withProgress } from './test-queue/progress.mjs';
import { report } from './test-queue/report.mjs';
import { filesToRetry, mergeRetry } from './test-queue/retry.mjs';
import { canIsolate, runJob } from './test-queue/run-job.mjs';
import { runQueue } from './test-queue/run-queue.mjs';
import { longestFirst } from './test-queue/schedule.mjs';
import { selectAll, selectChanged, selectGate } from './test-queue/selection.mjs';
import { PACKAGES } from './test-queue/suites.mjs';
import { readTimings, writeTimings } from './test-queue/timings.mjs';
import { checkoutFingerprint } from './test-queue/working-tree.mjs';

/** @typedef {import('./test-queue/schedule.mjs').Job} Job */
/** @typedef {import('./test-queue/progress.mjs').Progress} Progress */
/** @typedef {'gate' | 'changed' | 'named' | 'full'} Mode */

/** Stops a run that hangs. `test:all` has no limit. */
const DEFAULT_MINUTES = 80;

run(async () => {
  checkNode();
  const { values, positionals } = readOptions();
  const mode = chooseMode(values, positionals);
  const deadlineMinutes = readDeadline(mode);
  await setUpSources();
  const timings = readTimings();
  const { steps, files, ...gaps } = values.changed
    ? await selectChanged(values.since, positive('--minutes', values.minutes), timings)
    : await (values.gate ? selectGate() : selectAll(positionals));
  const jobs = planJobs(steps, files, timings);
  if (values.list) {
    const names = longestFirst(jobs).flatMap((job) => job.files ?? job.name);
    console.log(names.concat(gaps.omissions ?? []).join('\n'));
    return;
  }

  // A full run has its own directory, so that it can resume after other runs.
  const results = join(root, mode === 'full' ? 'var/full-run' : 'var/test-results');
  const progress = mode === 'full' ? openProgress(results, values.resume === true) : undefined;
  if (!values.resume) rmSync(results, { recursive: true, force: true });
  const runJobs = startRun(results, deadlineMinutes, progress);
  const first = await runJobs(jobs, availableParallelism());
  const isCi = ['full', 'gate'].includes(mode);
  const failed = isCi ? filesToRetry(first) : [];
  const retries = planJobs(
    [],
    new Map([...files].filter(([file]) => failed.includes(file))),
    timings,
  )
    .filter(({ isPreparation }) => !isPreparation)
    .map((job) => ({ ...job, name: `retry ${job.name}`, needs: [] }));
  const outcomes = mergeRetry(first, await runJobs(retries, 0));
  const measured = first.flatMap((outcome) => (outcome.failure ? [] : [outcome.timings]));
  writeTimings(Object.assign({}, ...measured), join(results, 'timings.tsv'));
  // Many tests need root, and some run only in the PostgreSQL job.
  const allowsSkips = !isCi || process.getuid?.() !== 0;
  const { text, hasPassed } = report(outcomes, { allowsSkips, ...gaps });
  if (values.record) record(mode, Object.assign({}, ...measured), hasPassed);
  process.stdout.write(text);
  process.exitCode = hasPassed ? 0 : 1;
});

/** @type {(values: ReturnType<typeof readOptions>['values'], names: readonly string[]) => Mode} */
function chooseMode({ gate, changed, resume }, names) {
  if ([gate, changed, resume, names.length > 0].filter(Boolean).length > 1) {
    throw new ScriptError(
      'Names and --resume apply only to the full run, and not together. Use .ci/run --full NAME, or .ci/run --full --resume.',
    );
  }
  if (gate) return 'gate';
  if (changed) return 'changed';
  return names.length > 0 ? 'named' : 'full';
}

/** @type {(mode: Mode) => number | undefined} */
function readDeadline(mode) {
  const minutes = process.env.OPSBRO_CI_MINUTES;
  if (minutes !== undefined) return positive('OPSBRO_CI_MINUTES', minutes);
  return mode === 'gate' || mode === 'changed' ? DEFAULT_MINUTES : undefined;
}

/** @type {(mode: Mode, measured: ReturnType<typeof readTimings>, hasPassed: boolean) => void} */
function record(mode, measured, hasPassed) {
  if (mode !== 'full') writeTimings({ ...readTimings(), ...measured });
  else if (hasPassed) writeTimings(measured);
  else console.log('Timings were not recorded, because the run could then not resume.');
}

/** @type {(results: string, isResumed: boolean) => Progress} */
function openProgress(results, isResumed) {
  const checkout = checkoutFingerprint(root);
  const progress = isResumed ? readProgress(results, checkout) : { checkout, finished: {} };
  if (isResumed) console.log(`Resuming. Finished jobs: ${Object.keys(progress.finished).length}.`);
  console.log('After an interruption, continue with .ci/run --full --resume.');
  return progress;
}

function readOptions() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        gate: { type: 'boolean' },
        resume: { type: 'boolean' },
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
 * @param {string} results the directory for logs
 * @param {number | undefined} deadlineMinutes
 * @param {Progress | undefined} progress
 * @returns {(jobs: readonly Job[], cores: number) => ReturnType<typeof runQueue>}
 */
function startRun(results, deadlineMinutes, progress) {
  rmSync(PACKAGES.OPSBRO_TEST_PACKAGES, { recursive: true, force: true });
  mkdirSync(results, { recursive: true });
  const controller = new AbortController();
  const { signal } = controller;
  // Each running job listens.
  setMaxListeners(0, signal);
  const late = `stopped after ${deadlineMinutes} minutes (OPSBRO_CI_MINUTES)`;
  if (deadlineMinutes !== undefined)
    setTimeout(() => controller.abort(late), deadlineMinutes * 60_000).unref();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(name, () => controller.abort('interrupted'));
  const hasNamespaces = canIsolate();
  if (!hasNamespaces)
    console.log('Jobs cannot be isolated without root, so they run one at a time.');

  /** @param {Job} job */
  async function runAndPrint(job) {
    const startedMs = performance.now();
    const isIsolated = job.isIsolated === true && hasNamespaces;
    const outcome = await runJob({ ...job, isIsolated }, results, signal);
    const seconds = Math.round((performance.now() - startedMs) / 1_000);
    const minute = (performance.now() / 60_000).toFixed(1).padStart(5);
    const verdict = outcome.failure === undefined ? 'passed' : `FAILED (${outcome.failure})`;
    console.log(`${minute} min  ${job.name}: ${verdict} in ${seconds} s`);
    return { ...outcome, job };
  }
  const run = progress ? withProgress(runAndPrint, results, progress) : runAndPrint;
  return (jobs, cores) => runQueue(jobs, { cores: hasNamespaces ? cores : 0, signal, run });
}
