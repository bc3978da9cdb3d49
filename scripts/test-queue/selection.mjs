// Chooses the steps and test files of a run.
import { availableParallelism } from 'node:os';
import { root } from '../lib/set-up.mjs';
import { ScriptError } from '../lib/stages.mjs';
import { postgresOnlyFiles } from '../lib/test-files.mjs';
import { affectedTests } from './affected-tests.mjs';
import { isWithin } from './dependents.mjs';
import { GATE_PATHS, GATE_POSTGRES_FILE, GATE_SUITES } from './gate.mjs';
import {
  fullRunSteps,
  postgresSuite,
  quickSuite,
  STATIC_CHECKS,
  WHOLE_QUICK_SUITE,
  WORKFLOW_CHECK,
} from './jobs.mjs';
import { quickFiles, suiteFiles } from './suites.mjs';
import { changedFiles, readSources } from './working-tree.mjs';

/**
 * @typedef {object} Selection
 * @property {import('./jobs.mjs').Step[]} steps
 * @property {Map<string, import('./suites.mjs').Suite>} files
 * @property {readonly string[]} [maySkip] files with tests that this selection cannot run
 * @property {string} [omissions] what the run leaves out, as text
 */

/**
 * @param {readonly string[]} names parts of job or file names; empty for everything
 * @returns {Promise<Selection>}
 */
export async function selectAll(names) {
  const steps = [...STATIC_CHECKS, WORKFLOW_CHECK, WHOLE_QUICK_SUITE, ...fullRunSteps()];
  const files = [...(await suiteFiles())];
  const all = [...steps.map(({ name }) => name), ...files.map(([file]) => file)];
  for (const name of names) {
    if (all.some((each) => each.includes(name))) continue;
    throw new ScriptError(`No job or file matches "${name}". List them with --list.`);
  }
  /** @param {string} name */
  const isSelected = (name) => names.length === 0 || names.some((part) => name.includes(part));
  return {
    steps: steps.filter(({ name }) => isSelected(name)),
    files: new Map(files.filter(([file]) => isSelected(file))),
  };
}

/** @returns {Promise<Selection>} */
export async function selectGate() {
  const all = [...(await suiteFiles())];
  const files = all.filter(
    ([file, { name }]) =>
      GATE_SUITES.includes(name) || GATE_PATHS.some((path) => isWithin(file, path)),
  );
  return {
    steps: [...STATIC_CHECKS, WORKFLOW_CHECK, WHOLE_QUICK_SUITE, postgresSuite(GATE_POSTGRES_FILE)],
    files: new Map(files),
    maySkip: postgresOnlyFiles().filter((file) => file !== GATE_POSTGRES_FILE),
    omissions: `The gate omits ${all.length - files.length} test files and most PostgreSQL tests. Run them with .ci/run --full.`,
  };
}

/**
 * @param {string | undefined} since
 * @param {number} minutes for the suites that start real programs
 * @param {Readonly<Record<string, import('./schedule.mjs').Timing>>} timings
 * @returns {Promise<Selection>}
 */
export async function selectChanged(since, minutes, timings) {
  const changed = changedFiles(root, since);
  if (changed.length === 0)
    throw new ScriptError('No file has changed. To check a commit, use --since HEAD~1.');
  const files = await suiteFiles();
  const { quick, chosen, omitted, runsPostgres } = affectedTests(
    {
      changed,
      sources: readSources(root),
      quickFiles: await quickFiles(),
      otherFiles: [...files.keys()],
      timings,
    },
    { seconds: minutes * 60, cores: availableParallelism() },
  );
  console.log(
    `Changed files: ${changed.length}. Quick test files: ${quick === 'all' ? quick : quick.length}. Files of other suites: ${chosen.length}.`,
  );
  const steps = [...STATIC_CHECKS, quickSuite(quick === 'all' ? [] : quick)];
  if (runsPostgres) steps.push(postgresSuite());
  const omittedSteps = [WORKFLOW_CHECK, ...fullRunSteps()]
    .map(({ name }) => name)
    .filter((name) => !steps.some((step) => step.name === name));
  return {
    steps,
    files: new Map([...files].filter(([file]) => chosen.includes(file))),
    omissions: [
      ...omitted.map((file) => `Omitted: ${file}`),
      `Affected files that do not fit in --minutes ${minutes}: ${omitted.length}.`,
      `Omitted jobs: ${omittedSteps.join(', ')}.`,
      'Run one with .ci/run --full NAME, or everything with .ci/run --full.',
    ].join('\n'),
  };
}
