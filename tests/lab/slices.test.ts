import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, type TestContext, test } from 'vitest';
import { PROJECT } from '../scripts/launched';
import { TEST_SEED } from '../support/seed';
import { GOALS, type Goal } from './goals';
import { unshared } from './own-namespace';

const SMALL = ['--processes', '2', '--agents', '3', '--series', '20'];

/**
 * Goal, what it promises, and how little of it is run here. Those that work beside those that
 * mostly wait, since two run at a time.
 */
const SLICES: readonly (readonly [goal: string, promise: string, words: readonly string[]])[] = [
  [
    'agent-clock-jumps',
    'clocks of agents may jump',
    ['--hold', '2', '--rounds', '2', '--agents', '3'],
  ],
  ['process-kills', 'nothing is lost or doubled by kills', ['--kills', '6', ...SMALL]],
  [
    'server-power-loss',
    'nothing acknowledged is lost by power cuts',
    ['--cuts', '2', '--life', '3', ...SMALL],
  ],
  [
    'server-clock-jumps',
    'the clock of the server may jump',
    ['--hold', '2', '--rounds', '2', '--agents', '3'],
  ],
  ['server-disk-full', 'a full disk costs nothing, and is told', ['--hold', '10', ...SMALL]],
  ['server-pause', 'a stopped server costs nothing', ['--rounds', '2', '--hold', '5', ...SMALL]],
  [
    'agent-power-loss',
    'an outbox loses no more than its last second',
    ['--cuts', '4', '--life', '3'],
  ],
  [
    'reconnect-storm',
    'a fleet does not come back at once',
    ['--processes', '2', '--agents', '130', '--hold', '3'],
  ],
  [
    'gossip-packet-loss',
    'agents agree again after a bad network',
    ['--agents', '8', '--hold', '25'],
  ],
  ['rollback', 'a bad change ends with its first wave, and is undone', ['--agents', '3']],
  ['interrupted-edits', 'an edit that is cut off leaves a whole file', ['--kills', '8']],
  ['link-races', 'no user leads root to another file', ['--hold', '0.5']],
  [
    'gossip-replay',
    'what was said is of no use to who wrote it down',
    ['--hold', '5', '--life', '1'],
  ],
  ['agent-disk-full', 'agents live on with a full disk', ['--hold', '6', ...SMALL]],
];

/** Alone: they measure processor time, or need much of it, which others on the same core stretch. */
const ALONE: typeof SLICES = [
  ['expression-fuzzing', 'no expression gets out or holds up', ['--inputs', '30000']],
  [
    'node-status',
    'the page does not lie about agents that are killed and cut off',
    ['--agents', '8', '--hold', '30'],
  ],
  ['gossip-fuzzing', 'hostile bytes only raise counters', ['--inputs', '20000', '--hold', '3']],
];

describe.concurrent('a short run of', () => {
  test.for(SLICES)('%s: %s', ([name, , words], context) => passes(name, words, context));
});

describe('a short run of', () => {
  test.for(ALONE)('%s: %s', ([name, , words], context) => passes(name, words, context));
});

async function passes(name: string, words: readonly string[], context: TestContext): Promise<void> {
  const goal = GOALS[name];
  if (goal === undefined) throw new Error(`Unknown scenario ${name}.`);
  const lacking = goal.lacks();
  context.skip(lacking !== undefined, lacking);
  const { code, said } = await run(goal, [name, ...words, '--seed', String(TEST_SEED)]);
  expect(code, said).toBe(0);
  expect(said).toContain(`${name}, seed ${TEST_SEED}`);
}

/** What it printed stands in the failure, with its seed. */
async function run(goal: Goal, words: readonly string[]): Promise<{ code: number; said: string }> {
  const all = ['--import', 'tsx', 'tests/lab/main.ts', ...words];
  const plain = { command: process.execPath, words: all, env: process.env };
  const own = goal.lacks() === undefined ? goal.own : undefined;
  const { command, words: given, env } = own === undefined ? plain : unshared(own, all);
  try {
    const { stdout } = await promisify(execFile)(command, given, { cwd: PROJECT, env });
    return { code: 0, said: stdout };
  } catch (error) {
    const { code = 1, stdout = '', stderr = '' } = error as Partial<Said>;
    return { code, said: `${stdout}\n${stderr}` };
  }
}

interface Said {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}
