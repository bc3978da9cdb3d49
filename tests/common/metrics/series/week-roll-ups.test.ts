import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ChunkError } from '@/common/metrics/series/bit-stream';
import { rollUp } from '@/common/metrics/series/roll-up';
import {
  createWeekBuffer,
  firstHourOf,
  NO_ROLL_UPS,
  packRollUps,
  rollUpColumns,
  rollUpsWithin,
  unpackRollUps,
  weekOf,
  withRollUp,
} from '@/common/metrics/series/week-roll-ups';

const FIRST = firstHourOf(weekOf(490_000));

const values = fc.array(fc.double({ noNaN: true, noDefaultInfinity: true }), {
  minLength: 1,
  maxLength: 9,
});

test('a week keeps the latest rollup of each hour, in order and bit for bit', async () => {
  const said = fc.array(fc.tuple(fc.nat(167), values), { minLength: 1, maxLength: 200 });
  await fc.assert(
    fc.property(said, (some) => {
      let week = NO_ROLL_UPS;
      const expected = new Map<number, ReturnType<typeof rollUp>>();
      for (const [place, samples] of some) {
        const found = rollUp(Float64Array.from(samples));
        expected.set(FIRST + place, found);
        week = withRollUp(week, FIRST + place, found);
      }
      const { hours, ...columns } = unpackRollUps(packRollUps(week));
      expect([...hours]).toEqual([...expected.keys()].sort((a, b) => a - b));
      for (const [index, hour] of hours.entries()) {
        const { min, max, sum, count, last } = columns;
        const found = [min, max, sum, count, last].map((column) => column[index]);
        const { min: least, max: most, ...rest } = expected.get(hour) ?? rollUp(hours);
        expect(found).toEqual([least, most, rest.sum, rest.count, rest.last]);
      }
    }),
    { numRuns: 50 },
  );
});

test('weeks unpacked into shared memory are unchanged and clipped to the requested hours', async () => {
  const roomFor = createWeekBuffer();
  const hours = fc.uniqueArray(fc.nat(167), { minLength: 1, maxLength: 168 });
  await fc.assert(
    fc.property(hours, fc.nat(168), fc.nat(168), (some, from, length) => {
      const [first, end] = [FIRST + from, FIRST + from + length];
      const known = some.toSorted((a, b) => a - b).map((place) => FIRST + place);
      const rolledUp = known.map((hour) => ({ hour, ...rollUp(Float64Array.of(hour, -hour / 7)) }));
      const packed = packRollUps(rollUpColumns(rolledUp));
      expect(rollUpsWithin(unpackRollUps(packed, roomFor), first, end)).toEqual(
        rollUpColumns(rolledUp.filter(({ hour }) => hour >= first && hour < end)),
      );
    }),
    { numRuns: 50 },
  );
});

test('a corrupt week is rejected', () => {
  const packed = packRollUps(withRollUp(NO_ROLL_UPS, FIRST, rollUp(Float64Array.of(1, 2))));
  packed[3] = (packed[3] ?? 0) ^ 4;
  expect(() => unpackRollUps(packed)).toThrow(ChunkError);
});

test('sums of short decimals stay short, and other sums match plain addition', () => {
  const tenths = Float64Array.from({ length: 360 }, (_, index) => (index % 7) / 10);
  expect(rollUp(tenths).sum).toBe(107.4);
  expect(rollUp(Float64Array.of(1 / 3, 1 / 7)).sum).toBe(1 / 3 + 1 / 7);
});
