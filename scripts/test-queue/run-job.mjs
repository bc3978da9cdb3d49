// Runs one job as a process, with its own log.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../lib/set-up.mjs';
import { createCgroup, readUsage, usageSince } from './cgroup.mjs';
import { weightOf } from './schedule.mjs';

/**
 * @typedef {object} Outcome
 * @property {import('./schedule.mjs').Job} job
 * @property {string | undefined} [failure] undefined if the job passed
 * @property {string} [log] path
 * @property {import('../lib/test-results.mjs').TestResult[]} tests
 * @property {Record<string, import('./schedule.mjs').Timing>} timings by file or job name
 * @property {import('./schedule.mjs').Timing | undefined} [usage] of the whole job
 */

const ISOLATED = [
  ...['unshare', '--pid', '--net', '--mount', '--mount-proc', '--kill-child'],
  join(import.meta.dirname, 'isolated.sh'),
];
const ENTER = 'for group in $GROUPS_TO_ENTER; do echo $$ >"$group/cgroup.procs"; done; exec "$@"';

/** Whether jobs can have their own namespaces, which needs root on Linux. */
export function canIsolate() {
  return spawnSync(ISOLATED[0] ?? '', [...ISOLATED.slice(1), 'true']).status === 0;
}

/**
 * @param {import('./schedule.mjs').Job} job
 * @param {string} directory for the log and the results
 * @param {AbortSignal} signal kills the job; its reason is the failure
 * @returns {Promise<Outcome>}
 */
export async function runJob(job, directory, signal) {
  const stem = job.name.replace(/\W+/g, '-');
  const [log, results] = [join(directory, `${stem}.log`), join(directory, `${stem}.json`)];
  // An interrupted run may have left some.
  rmSync(results, { force: true });
  const cgroup = createCgroup(`opsbro-${process.pid}-${stem}`, weightOf(job));
  const before = cgroup && readUsage(cgroup.directory);
  const output = openSync(log, 'w');
  const command = [...(job.isIsolated ? ISOLATED : []), ...job.command];
  const child = spawn('sh', ['-ec', ENTER, 'sh', ...command], {
    cwd: root,
    detached: true,
    stdio: ['ignore', output, output],
    env: {
      ...process.env,
      // Node.js parses these certificates at every start, which triples its start time.
      NODE_EXTRA_CA_CERTS: undefined,
      // TypeScript and esbuild are Go programs, which collect garbage often by default.
      GOGC: '400',
      ...job.environment,
      GROUPS_TO_ENTER: cgroup?.directories.join(' '),
      OPSBRO_TEST_CGROUP: cgroup?.directory,
      OPSBRO_TEST_RESULTS: results,
      OPSBRO_TEST_QUEUE: '1',
    },
  });
  closeSync(output);
  const kill = () => void (child.pid !== undefined && process.kill(-child.pid, 'SIGKILL'));
  signal.addEventListener('abort', kill);
  const [code, ending] = await once(child, 'exit');
  signal.removeEventListener('abort', kill);
  const usage = cgroup && before && usageSince(cgroup.directory, before);
  await cgroup?.remove();

  /** @type {Pick<Outcome, 'tests' | 'timings'>} */
  const { tests, timings } = existsSync(results)
    ? JSON.parse(readFileSync(results, 'utf8'))
    : { tests: [], timings: {} };
  const failure = signal.aborted ? String(signal.reason) : failureOf(job, code ?? ending, tests);
  // Only the files of a batch are measured separately.
  const isBatch = (job.files?.length ?? 0) > 1;
  return {
    job,
    failure,
    log,
    tests,
    usage,
    timings: isBatch || !usage ? timings : { [job.name]: usage },
  };
}

/**
 * @param {import('./schedule.mjs').Job} job
 * @param {number | string} status the exit code or signal
 * @param {Outcome['tests']} tests
 * @returns {string | undefined}
 */
function failureOf({ files = [] }, status, tests) {
  if (tests.some(({ state }) => state === 'failed')) return 'a test failed';
  if (status !== 0) return `exit status ${status}`;
  const unreported = files.filter((name) => !tests.some(({ file }) => file === name));
  return unreported.length > 0 ? `no result for ${unreported.join(', ')}` : undefined;
}
