// Saves the finished jobs of a full run, so that it can resume after an interruption.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ScriptError } from '../lib/stages.mjs';

/** @typedef {import('./run-job.mjs').Outcome} Outcome */
/** @typedef {(job: import('./schedule.mjs').Job) => Promise<Outcome>} RunJob */

/**
 * @typedef {object} Progress
 * @property {string} checkout the fingerprint of the tested files
 * @property {Record<string, Omit<Outcome, 'job'>>} finished by job name
 */

const FILE = 'progress.json';
const START_AGAIN = 'Start a new run without --resume.';

/**
 * @param {string} directory
 * @param {string} checkout the current fingerprint
 * @returns {Progress}
 */
export function readProgress(directory, checkout) {
  const path = join(directory, FILE);
  if (!existsSync(path)) throw new ScriptError(`No run to resume in ${directory}. ${START_AGAIN}`);
  const progress = JSON.parse(readFileSync(path, 'utf8'));
  if (progress.checkout === checkout) return progress;
  throw new ScriptError(
    `Cannot resume: the checkout, user or Node.js version has changed since the run began. ${START_AGAIN}`,
  );
}

/**
 * @param {RunJob} run
 * @param {string} directory
 * @param {Progress} progress
 * @returns {RunJob} one that saves each result, and returns a saved one instead of running again
 */
export function withProgress(run, directory, progress) {
  const path = join(directory, FILE);
  const save = () => {
    writeFileSync(`${path}.new`, JSON.stringify(progress), { flush: true });
    renameSync(`${path}.new`, path);
  };
  save();
  return async (job) => {
    const saved = progress.finished[job.name];
    if (saved !== undefined) return { ...saved, job };
    const outcome = await run(job);
    if (isFinal(outcome)) {
      const { job: _, ...result } = outcome;
      progress.finished[job.name] = result;
      save();
    }
    return outcome;
  };
}

/**
 * A failed test stays failed, so that resuming cannot hide a flaky one. Any other failure may be
 * the interruption itself, and what a preparation built may be gone.
 * @param {Outcome} outcome
 * @returns {boolean}
 */
function isFinal({ job, failure, tests }) {
  if (job.isPreparation) return false;
  return failure === undefined || tests.some(({ state }) => state === 'failed');
}
