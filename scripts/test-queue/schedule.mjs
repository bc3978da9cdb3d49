// Decides which jobs run together.

/**
 * @typedef {object} Timing
 * @property {number} cpuSeconds
 * @property {number} seconds duration without contention for the CPU
 */

/**
 * @typedef {object} Job
 * @property {string} name
 * @property {string} [suite]
 * @property {readonly string[]} command
 * @property {Readonly<Record<string, string>>} [environment]
 * @property {readonly string[]} needs jobs that must pass first
 * @property {readonly string[]} [files] the test files, each of which must report a result
 * @property {Timing} timing
 * @property {boolean} [isIsolated] runs in its own process, network and mount namespaces
 * @property {boolean} [isExclusive] starts only when nothing runs, and nothing joins it
 * @property {boolean} [isPreparation] other jobs wait for it
 * @property {boolean} [isSensitive] meets the product's own timeouts, so it has priority
 */

/** @typedef {{ queued: readonly Job[], running: readonly Job[], passed: ReadonlySet<string> }} State */

/** Estimates are averages, so some overcommitment keeps the cores busy. */
const LOAD_PER_CORE = 1.25;
/** Waiting jobs have bursts too, which must not starve each other. */
const JOBS_PER_CORE = 3;
/** Sensitive jobs run together only while they average this many cores, so their bursts rarely meet. */
const SENSITIVE_LOAD_MAX = 0.5;

/**
 * The cores that a job uses on average.
 * @param {Job} job
 */
function loadOf({ timing }) {
  return timing.cpuSeconds / Math.max(timing.seconds, 1);
}

/** @param {readonly Job[]} jobs */
function totalLoad(jobs) {
  return jobs.reduce((sum, job) => sum + loadOf(job), 0);
}

/**
 * The job's share of a busy CPU. A job that mostly waits is quickest if it never queues.
 * @param {Job} job
 */
export function weightOf(job) {
  if (job.isSensitive) return 2_000;
  return job.isPreparation || loadOf(job) < 0.7 ? 200 : 100;
}

/**
 * Sorts by the longest chain of work that starts with each job. Sensitive jobs form one chain,
 * because few of them can run together.
 * @param {readonly Job[]} jobs
 * @returns {Job[]}
 */
export function longestFirst(jobs) {
  const sensitiveSeconds = jobs
    .filter(({ isSensitive }) => isSensitive)
    .reduce((sum, { timing }) => sum + timing.seconds, 0);
  /** @type {(job: Job) => number} */
  const chainSeconds = (job) =>
    (job.isSensitive ? sensitiveSeconds : job.timing.seconds) +
    Math.max(0, ...jobs.filter(({ needs }) => needs.includes(job.name)).map(chainSeconds));
  const seconds = new Map(jobs.map((job) => [job, chainSeconds(job)]));
  return jobs.toSorted(
    (a, b) => (seconds.get(b) ?? 0) - (seconds.get(a) ?? 0) || b.timing.seconds - a.timing.seconds,
  );
}

/**
 * Exclusive jobs go first, after the preparations. Nothing overlaps them, so the total time is about
 * the same, and their result does not have to wait for every other job.
 * @param {State} state
 * @returns {Job[]} the jobs that may start, if they fit
 */
function candidates({ queued, running, passed }) {
  const ready = queued.filter(({ needs }) => needs.every((name) => passed.has(name)));
  /** @param {Job} job */
  const goesFirst = (job) => job.isExclusive || job.isPreparation;
  const mustWait =
    queued.some(({ isExclusive }) => isExclusive) && [...running, ...ready].some(goesFirst);
  return mustWait ? ready.filter(goesFirst) : ready;
}

/**
 * The first job that is ready and fits beside the running ones.
 * @param {State} state
 * @param {number} cores 0 to run one job at a time
 * @returns {Job | undefined}
 */
export function nextJob(state, cores) {
  const { running } = state;
  if (running.length >= Math.max(cores * JOBS_PER_CORE, 1)) return undefined;
  if (running.some(({ isExclusive }) => isExclusive)) return undefined;
  const load = totalLoad(running);
  const sensitive = running.filter(({ isSensitive }) => isSensitive);
  /** @param {Job} job */
  const fitsSensitive = (job) =>
    sensitive.length === 0 || totalLoad([...sensitive, job]) <= SENSITIVE_LOAD_MAX;
  return candidates(state).find(
    (job) =>
      (!job.isSensitive || fitsSensitive(job)) &&
      !(job.isExclusive && running.length > 0) &&
      // Half of the job has to fit, so that small jobs do not overtake a large one forever.
      (running.length === 0 || load + loadOf(job) / 2 <= cores * LOAD_PER_CORE),
  );
}

/**
 * The least time in which the cores can finish the jobs.
 * @param {readonly Timing[]} timings
 * @param {number} cores
 */
export function estimateSeconds(timings, cores) {
  const cpuSeconds = timings.reduce((sum, timing) => sum + timing.cpuSeconds, 0);
  return Math.max(cpuSeconds / cores, ...timings.map(({ seconds }) => seconds));
}
