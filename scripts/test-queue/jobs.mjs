// Everything that CI runs, as jobs for the queue.
import { batches, batchSecondsMax } from './batches.mjs';
import { IN_MEMORY, PACKAGES } from './suites.mjs';
import { timingOf, totalTiming } from './timings.mjs';

/** @typedef {import('./schedule.mjs').Job} Job */
/** @typedef {import('./schedule.mjs').Timing} Timing */
/** @typedef {import('./suites.mjs').Suite} Suite */
/** @typedef {Omit<Job, 'timing' | 'needs'> & { needs?: readonly string[] }} Step */

const VITEST = ['node', 'node_modules/vitest/vitest.mjs', 'run'];
/** Each worker loads and compiles the product again. Unlike --maxWorkers, this applies to projects. */
const ONE_WORKER = { VITEST_MAX_WORKERS: '1' };
const REGISTRY_ACCESS = { NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? '' };

/** Files that race against the product's own timeouts. */
const SENSITIVE = [
  'tests/e2e/demo-pages.test.ts',
  'tests/game-day/lost-sight.test.ts',
  'tests/game-day/patching.test.ts',
  'tests/hosts/coordination.test.ts',
  'tests/hosts/gossip.test.ts',
  'tests/hosts/releases.test.ts',
  'tests/hosts/three-tier.test.ts',
  'tests/lab/clock-scenarios.test.ts',
  'tests/lab/crash-scenarios.test.ts',
  'tests/lab/disk-scenarios.test.ts',
  'tests/lab/timed-scenarios.test.ts',
];

/** Artifacts that are built once for the jobs that need them. @type {readonly Step[]} */
const PREPARATIONS = [
  { name: 'build', command: ['npm', 'run', 'build'] },
  preparation('roots', []),
  preparation('releases', []),
  preparation('tarball', ['build']),
  preparation('packages', ['tarball']),
  preparation('images', ['roots', 'releases']),
];

/** @type {(name: string, needs: readonly string[]) => Step} */
function preparation(name, needs) {
  return {
    name,
    command: ['node', '--import', 'tsx', 'tests/support/prepare.ts', name],
    needs,
    environment: { ...PACKAGES, ...REGISTRY_ACCESS },
  };
}

/** @type {readonly Step[]} */
export const STATIC_CHECKS = [
  { name: 'lint', command: ['npx', 'biome', 'ci', '--error-on-warnings', '.'] },
  // The dashboard's build generates the types of its pages.
  { name: 'types', command: ['npx', 'tsc', '-p', 'tsconfig.source.json'], needs: ['build'] },
  { name: 'agent types', command: ['npx', 'tsc', '-p', 'tsconfig.agent.json'] },
  { name: 'unused', command: ['npx', 'knip'] },
  { name: 'migrations', command: ['node', 'scripts/migrate-diff.mjs', '--check'] },
  // The build generates the database client, whose types describe some rows.
  { name: 'sql', command: ['npx', 'tsx', 'scripts/check-sql.ts'], needs: ['build'] },
];

/**
 * @param {readonly string[]} [files] default: all
 * @returns {Step}
 */
export function quickSuite(files = []) {
  return { name: 'quick', command: ['npm', 'test', '--', ...files] };
}

/** @type {Step} */
export const WHOLE_QUICK_SUITE = { ...quickSuite(), environment: ONE_WORKER };

/** @type {Step} */
export const WORKFLOW_CHECK = {
  name: 'workflows',
  command: [process.env.OPSBRO_TEST_ACTIONLINT ?? 'actionlint'],
};

/**
 * @param {string} [file] default: all that need PostgreSQL
 * @returns {Step}
 */
export function postgresSuite(file) {
  return {
    name: file ? 'one file on postgres' : 'postgres',
    command: ['npm', 'run', 'test:postgres', '--', ...(file ? [file] : [])],
    environment: { ...ONE_WORKER, ...IN_MEMORY },
    needs: ['build'],
    isIsolated: true,
    isSensitive: true,
  };
}

/** Creates a network namespace, which needs root. @type {Step} */
const WINDOWS_AGENT = {
  name: 'windows agent',
  command: ['npm', 'run', 'test:windows'],
  needs: ['build'],
  isIsolated: true,
  isSensitive: true,
};

/** Its emulated guests need a core each. @type {Step} */
const VIRTUAL_MACHINES = {
  name: 'virtual machines',
  command: ['npm', 'run', 'test:vm'],
  environment: PACKAGES,
  needs: ['packages', 'images'],
  isIsolated: true,
  isExclusive: true,
};

/** @type {(name: string, titles: string) => Step} */
function gameDay(name, titles) {
  return {
    name,
    command: ['npm', 'run', 'test:game-day', '--', 'game-day.test.ts', '-t', titles],
    environment: { ...PACKAGES, OPSBRO_GAME_DAY: '' },
    needs: ['packages', 'roots'],
    isIsolated: true,
    isSensitive: true,
  };
}

/** What only a full run includes. .ci/run installs the programs. @returns {Step[]} */
export function fullRunSteps() {
  return [
    postgresSuite(),
    // The file's own job runs the container faults.
    gameDay('whole game day', '^game day'),
    gameDay('application game day', '^application game day'),
    gameDay('learned game day', '^learned game day'),
    {
      name: 'package matrix',
      command: ['npm', 'run', 'test:package:matrix'],
      environment: { ...PACKAGES, ...REGISTRY_ACCESS },
      needs: ['tarball'],
    },
    ...(process.getuid?.() === 0 ? [WINDOWS_AGENT, VIRTUAL_MACHINES] : []),
  ];
}

/**
 * Jobs for the steps and files, and for the preparations that they need.
 * @param {readonly Step[]} steps
 * @param {ReadonlyMap<string, Suite>} files
 * @param {Readonly<Record<string, Timing>>} timings
 * @returns {Job[]}
 */
export function planJobs(steps, files, timings) {
  /** @type {(step: Step) => Job} */
  const timed = (step) => ({ needs: [], ...step, timing: timingOf(step.name, timings) });
  const jobs = steps.map(timed);
  const secondsMax = batchSecondsMax([...files.keys()], timings);
  for (const suite of new Set(files.values())) {
    const own = [...files.keys()].filter((file) => files.get(file) === suite);
    const alone = own.filter((file) => SENSITIVE.includes(file));
    const rest = own.filter((file) => !alone.includes(file));
    const groups = batches(rest, timings, suite.isOneJob ? Number.POSITIVE_INFINITY : secondsMax);
    for (const group of [...groups, ...alone.map((file) => [file])])
      jobs.push(fileJob(group, suite, timings));
  }
  for (const step of PREPARATIONS.toReversed())
    if (jobs.some(({ needs }) => needs.includes(step.name)))
      jobs.push({ ...timed(step), isPreparation: true });
  return jobs;
}

/** @type {(files: string[], suite: Suite, timings: Readonly<Record<string, Timing>>) => Job} */
function fileJob(files, { name, config, project, needs, environment }, timings) {
  const [first = ''] = files;
  const selection = [`--config=${config}`, ...(project ? [`--project=${project}`] : [])];
  return {
    name: files.length > 1 ? `${first} and ${files.length - 1} more` : first,
    suite: name,
    command: [...VITEST, ...selection, ...files],
    environment: { ...environment, ...ONE_WORKER },
    needs,
    files,
    timing: totalTiming(files, timings),
    isIsolated: true,
    isSensitive: SENSITIVE.includes(first),
  };
}
