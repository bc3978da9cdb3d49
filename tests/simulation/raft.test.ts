import { expect, test } from 'vitest';
import { TEST_SEED } from '../support/seed';
import { type RaftScenario, RaftSimulation } from './raft-simulation';

const SEEDS = Array.from({ length: 60 }, (_, at) => TEST_SEED * 1_000 + at);

function violations(scenario: Omit<RaftScenario, 'seed'>, seeds = SEEDS): string[] {
  return seeds.flatMap((seed) => {
    try {
      new RaftSimulation({ ...scenario, seed }).run();
      return [];
    } catch (error) {
      return `seed ${seed}: ${error}`;
    }
  });
}

test('locks are linearizable and exclusive under partitions, crashes and voter changes', () => {
  expect(violations({})).toEqual([]);
});

test('locks stay linearizable when clocks jump', () => {
  expect(violations({ hasClockJumps: true })).toEqual([]);
});

test('the scenarios exercise elections, snapshots and voter changes', () => {
  const runs = SEEDS.slice(0, 5).map((seed) => new RaftSimulation({ seed }).run());
  const total = (count: (run: RaftSimulation) => number) =>
    runs.reduce((sum, run) => sum + count(run), 0);
  expect(total(({ history }) => history.length)).toBeGreaterThan(2_000);
  for (const kind of ['terms', 'snapshots', 'voterChanges'] as const) {
    expect(
      total(({ seen }) => seen[kind]),
      kind,
    ).toBeGreaterThan(10);
  }
});

test.each([
  ['votes-for-stale-logs', /two entries were committed|was lost/],
  ['appends-not-synced', /two entries were committed|was lost/],
  ['early-expiry', /clients hold/],
] as const)('the simulation catches the planted bug %s', (plantedBug, symptom) => {
  expect(violations({ plantedBug }, SEEDS.slice(0, 20)).join()).toMatch(symptom);
});
