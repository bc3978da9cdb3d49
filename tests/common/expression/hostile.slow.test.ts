import { expect, test } from 'vitest';
import { chance, SEED, TIMES } from '../../hostile/support/chance';
import { benchmarkTarget } from '../../support/time-limit';
import { attempt, slowest } from './attempt';
import { hostileInputs, randomInput } from './hostile-inputs';

/** CPU time limit for parsing and evaluating one input. */
const MS_MAX = 50;

test('over 500 hostile inputs cause no escape, crash or stall', () => {
  const inputs = hostileInputs();
  expect(inputs.length).toBeGreaterThan(500);
  // An escape or a crash throws.
  for (const { ms, input } of slowest(inputs)) benchmarkTarget(ms, MS_MAX, input);
});

test(
  `random inputs cause no escape, crash or stall, seed ${SEED}`,
  () => {
    const luck = chance();
    const inputs = Array.from({ length: 20_000 * TIMES }, () => randomInput(luck));
    // An escape or a crash throws.
    for (const { ms, input } of slowest(inputs)) benchmarkTarget(ms, MS_MAX, input);
    const outcomes = new Set(inputs.slice(0, 2_000).map((input) => attempt(input).kind));
    expect([...outcomes].sort()).toEqual(['refused', 'value']);
  },
  120_000 * TIMES,
);
