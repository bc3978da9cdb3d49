import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, type TestContext, test } from 'vitest';
import { PROJECT } from '../scripts/launched';
import { TEST_SEED } from '../support/seed';
import { GOALS, type Goal } from './goals';
import { unshared } from './own-namespace';

const SMALL = ['--processes', '2', '--agents', '3', '--series', '20'];

/**
 * Scenario, guarantee and arguments for a short run. Two run at a time, so CPU-heavy scenarios
 * alternate with mostly idle ones.
 */
const SLICES: readonly (readonly [goal: string, promise: string, words: readonly string[]])[] = [
  [
    'agent-clock-jumps',
    'agent clock jumps are tolerated',
    ['--hold', '2', '--rounds', '2', '--agents', '3'],
  ],
  ['process-kills', 'kills cause no data loss or duplicates', ['--kills', '6', ...SMALL]],
  [
    'server-power-loss',
    'acknowledged data survives power loss',
    ['--cuts', '2', '--life', '3', ...SMALL],
  ],
  [
    'server-clock-jumps',
    'server clock jumps are tolerated',
    ['--hold', '2', '--rounds', '2', '--agents', '3'],
  ],
  ['server-disk-full', 'a full disk is reported and loses no data', ['--hold', '10', ...SMALL]],
  ['server-pause', 'a paused server loses no data', ['--rounds', '2', '--hold', '5', ...SMALL]],
  [
    'agent-power-loss',
    'an outbox loses no more than its last second',
    ['--cuts', '4', '--life', '3'],
  ],
  [
    'reconnect-storm',
    'fleet reconnects are staggered',
    ['--processes', '2', '--agents', '130', '--hold', '3'],
  ],
  [
    'gossip-packet-loss',
    'membership converges after network faults',
    ['--agents', '8', '--hold', '25'],
  ],
  ['rollback', 'a bad change is rolled back after its first wave', ['--agents', '3']],
  ['interrupted-edits', 'an interrupted edit leaves the file intact', ['--kills', '8']],
  ['link-races', 'a user cannot redirect root to another file', ['--hold', '0.5']],
  ['gossip-replay', 'replayed gossip traffic has no effect', ['--hold', '5', '--life', '1']],
  ['agent-disk-full', 'agents keep running with a full disk', ['--hold', '6', ...SMALL]],
];

/** Run serially, because they measure or need CPU time and contention would distort it. */
const ALONE: typeof SLICES = [
  ['expression-fuzzing', 'no expression escapes the sandbox or hangs', ['--inputs', '30000']],
  [
    'node-status',
    'the UI shows the correct status of killed and partitioned agents',
    ['--agents', '8', '--hold', '30'],
  ],
  [
    'gossip-fuzzing',
    'malicious packets only increment counters',
    ['--inputs', '20000', '--hold', '3'],
  ],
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

/** Captures the output, including the seed, for the failure message. */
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
