// Chooses the steps and test files of a run.
import { availableParallelism } from 'node:os';
import { root } from '../lib/set-up.mjs';
import { ScriptError } from '../lib/stages.mjs';
import { affectedTests } from './affected-tests.mjs';
import { completeRunSteps, quickSuite, STATIC_CHECKS } from './jobs.mjs';
import { quickFiles, suiteFiles } from './suites.mjs';
import { changedFiles, readSources } from './working-tree.mjs';

const OMITTED_SHOWN = 10;

/** @param {readonly string[]} names parts of job or file names; empty for everything */
export async function selectAll(names) {
  const steps = [...STATIC_CHECKS, ...completeRunSteps()];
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

/**
 * @param {string | undefined} since
 * @param {number} minutes for the suites that start real programs
 * @param {Readonly<Record<string, import('./schedule.mjs').Timing>>} timings
 */
export async function selectChanged(since, minutes, timings) {
  const changed = changedFiles(root, since);
  if (changed.length === 0)
    throw new ScriptError('No file has changed. To check a commit, use --since HEAD~1.');
  const files = await suiteFiles();
  const { quick, chosen, omitted } = affectedTests(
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
  if (omitted.length > 0) {
    const nearest = omitted.slice(0, OMITTED_SHOWN).map((file) => `  ${file}\n`);
    console.log(
      `Affected files that do not fit in --minutes ${minutes}: ${omitted.length}. The nearest:\n${nearest.join('')}`,
    );
  }
  return {
    steps: [...STATIC_CHECKS, quickSuite(quick === 'all' ? [] : quick)],
    files: new Map([...files].filter(([file]) => chosen.includes(file))),
  };
}
