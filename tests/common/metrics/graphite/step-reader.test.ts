import { setImmediate as later } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { StepReader } from '@/common/metrics/graphite/step-reader';
import { rollUpColumns } from '@/common/metrics/series/week-roll-ups';
import { FakeClock } from '../../../support/fake-clock';

const HOUR = 499_000;
const NOW_MS = HOUR * 3_600_000 + 60_000;

test('a year of many series is ordered regardless of read order, with the current hour from samples', async () => {
  const running = { times: Float64Array.of(NOW_MS), values: Float64Array.of(-1) };
  const reader = new StepReader({
    clock: new FakeClock(NOW_MS),
    beginMs: () => NOW_MS - 86_400_000,
    samples: async (ids) => new Map(ids.map((id) => [id, running])),
    async hours(ids) {
      if (ids.includes(0)) await later();
      return ids.map((seriesId) => {
        const rollUp = { min: 0, max: 0, last: 0, sum: seriesId, count: 1 };
        const hours = [HOUR - 1, HOUR].map((hour) => ({ hour, ...rollUp }));
        return { seriesId, rollUps: rollUpColumns(hours) };
      });
    },
  });
  const sources = Array.from({ length: 40 }, (_, seriesId) => ({ seriesId, isCounter: false }));
  const untilSeconds = NOW_MS / 1_000;
  const read = await reader.read(sources, {
    fromSeconds: untilSeconds - 365 * 86_400,
    untilSeconds,
  });
  expect(read.map(({ values }) => values.slice(-3))).toEqual(
    sources.map(({ seriesId }) => [null, seriesId, -1]),
  );
});
