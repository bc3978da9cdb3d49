// Covers: packs/linux, agent/monitoring/checks, agent/alerting, common/alerting
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { canRunHosts } from '../hosts/support/can-run-hosts';
import { doRoutineWork, ROUTINE_HOST } from './routine-work';
import { isAbout, isOfDetour } from './support/fault';
import { FaultRun } from './support/fault-run';
import { Fleet } from './support/fleet';
import { runRound } from './support/run-round';
import { selectFaults } from './support/select-faults';
import { describeChange } from './support/webhook';

const RESULTS = `var/test-results/game-day${process.env.OPSBRO_GAME_DAY_NETWORK ?? ''}`;
const SELECTION = process.env.OPSBRO_GAME_DAY ?? '';
/** Agents learn some services only after 90 seconds. The quick subset uses none of those. */
const WARM_UP_MS = SELECTION === 'quick' ? 20_000 : 130_000;
/** For a duplicate of the last recovery to arrive. */
const SETTLE_MS = SELECTION === 'quick' ? 15_000 : 130_000;
/** Delivery is at least once: agents repeat what a server sent just before it stopped. */
const BETWEEN_ROUNDS_MS = 30_000;

const { faults, hasRoutine } = selectFaults(SELECTION);

function delayTable(runs: readonly FaultRun[]): string {
  const delays = runs.map(({ delayMs }) => delayMs ?? Number.POSITIVE_INFINITY);
  const median = delays.toSorted((a, b) => a - b)[Math.floor(delays.length / 2)];
  const row = (name: string, ms: number) =>
    `${name.padEnd(36)}${Number.isFinite(ms) ? `${Math.round(ms / 1_000)} s` : 'not notified'}\n`;
  return [...runs.map(({ fault }, at) => row(fault.id, delays[at])), row('Median', median)].join(
    '',
  );
}

describe.skipIf(!canRunHosts)('game day', () => {
  const fleet = new Fleet();
  const runs = faults.map((fault) => new FaultRun(fault, fleet));
  const unexplained = () =>
    fleet.changes.filter(
      (change) => !faults.some((fault) => isAbout(fault, change) || isOfDetour(fault, change)),
    );
  let routineError: unknown;

  beforeAll(async () => {
    mkdirSync(RESULTS, { recursive: true });
    await fleet.start(
      hasRoutine ? [...faults, ROUTINE_HOST] : faults,
      join(RESULTS, 'webhook.jsonl'),
    );
    await sleep(WARM_UP_MS);
    const routine = hasRoutine ? doRoutineWork(fleet).catch((error) => error) : undefined;
    for (const round of new Set(faults.map((fault) => fault.round))) {
      if (round !== faults[0].round) await sleep(BETWEEN_ROUNDS_MS);
      await runRound(
        runs.filter(({ fault }) => fault.round === round),
        fleet,
      );
    }
    [routineError] = await Promise.all([routine, sleep(SETTLE_MS)]);
    writeFileSync(join(RESULTS, 'delays.txt'), delayTable(runs));
    process.stdout.write(`\n${delayTable(runs)}`);
  });
  afterAll(() => fleet.stop());

  for (const run of runs) {
    const { id, text, isForgotten, relapses } = run.fault;
    test(`${id} is one alert with its cause, and ends only after its repair`, () => {
      const cycle = [
        'cause',
        'problem',
        'repair',
        isForgotten ? 'no longer monitored' : 'recovery',
      ];
      const received = run.changes.map(describeChange).join('\n');
      expect(run.errors, received).toEqual([]);
      expect(run.timeline(), received).toEqual(relapses ? [...cycle, ...cycle] : cycle);
      expect([...new Set(run.changes.map(({ alert }) => alert))], received).toHaveLength(1);
      expect(run.changes[0].message).toMatch(text);
    });
  }

  test('nothing else is notified', () => {
    expect(
      unexplained()
        .filter(({ nodeName }) => nodeName !== 'routine')
        .map(describeChange),
    ).toEqual([]);
  });

  if (hasRoutine) {
    test('twenty minutes of routine work send nothing', () => {
      expect(routineError).toBeUndefined();
      expect(
        unexplained()
          .filter(({ nodeName }) => nodeName === 'routine')
          .map(describeChange),
      ).toEqual([]);
    });
  }
});
