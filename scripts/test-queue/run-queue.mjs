import { longestFirst, nextJob } from './schedule.mjs';

/** @typedef {import('./schedule.mjs').Job} Job */
/** @typedef {import('./run-job.mjs').Outcome} Outcome */

/**
 * Runs the jobs from one queue. A failure stops only the jobs that need the failed one.
 * @param {readonly Job[]} jobs
 * @param {{ cores: number, signal: AbortSignal, run: (job: Job) => Promise<Outcome> }} options
 * @returns {Promise<Outcome[]>} one per job; a job that did not run has failed
 */
export async function runQueue(jobs, { cores, signal, run }) {
  const queued = longestFirst(jobs);
  /** @type {Map<Job, Promise<Outcome>>} */
  const running = new Map();
  /** @type {Set<string>} */
  const passed = new Set();
  /** @type {Outcome[]} */
  const outcomes = [];
  for (;;) {
    const state = { queued, running: [...running.keys()], passed };
    const job = signal.aborted ? undefined : nextJob(state, cores);
    if (job !== undefined) {
      queued.splice(queued.indexOf(job), 1);
      running.set(job, run(job));
      continue;
    }
    if (running.size === 0) break;
    const outcome = await Promise.race(running.values());
    running.delete(outcome.job);
    outcomes.push(outcome);
    if (outcome.failure === undefined) passed.add(outcome.job.name);
  }
  for (const job of queued) {
    const missing = job.needs.filter((name) => !passed.has(name));
    const reason = signal.aborted ? signal.reason : `needs ${missing.join(', ')}`;
    outcomes.push({ job, failure: `NOT RUN: ${reason}`, tests: [], timings: {} });
  }
  return outcomes;
}
