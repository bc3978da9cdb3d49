import { describe, expect, test } from 'vitest';
import { fitted, renderTargets } from '@/common/metrics/graphite/render';
import { toCsv } from '@/common/metrics/graphite/render-formats';
import type { TimeSeries, Value } from '@/common/metrics/graphite/time-series';

function series(
  name: string,
  stepSeconds: number,
  values: readonly Value[],
  start = 0,
): TimeSeries {
  return {
    name,
    pathExpression: name,
    tags: { name },
    startSeconds: start,
    stepSeconds,
    values,
    consolidateBy: 'average',
  };
}

const metrics: Readonly<Record<string, TimeSeries>> = {
  fine: series('fine', 10, [1, 1, 1, 1, 1, 1, 2, 2, 2, null, null, 2], 60),
  coarse: series('coarse', 60, [10, 20], 60),
  late: series('late', 60, [30], 120),
  gaps: series('gaps', 60, [null, null], 60),
};

const range = { fromSeconds: 0, untilSeconds: 180 };

async function render(target: string) {
  const found = await renderTargets([target], range, async (pattern) =>
    Object.values(metrics).filter(({ name }) => pattern === '*' || pattern === name),
  );
  return found.map(({ startSeconds, stepSeconds, values }) => [startSeconds, stepSeconds, values]);
}

describe('series of different steps', () => {
  test('are aligned by timestamp on a common step', async () => {
    expect(await render('sumSeries(fine, coarse)')).toEqual([[60, 60, [11, 22]]]);
    expect(await render('sumSeries(consolidateBy(fine, "sum"), coarse)')).toEqual([
      [60, 60, [16, 28]],
    ]);
  });

  test('also align when intervals start at the chart start', async () => {
    const target = 'sumSeries(fine, smartSummarize(fine, "30s", "max"))';
    expect(await render(target)).toEqual([[60, 30, [2, 2, 4, 4]]]);
  });

  test('have a leading gap if they start later', async () => {
    expect(await render('diffSeries(coarse, late)')).toEqual([[60, 60, [10, -10]]]);
    expect(await render('multiplySeries(coarse, late)')).toEqual([[60, 60, [null, 600]]]);
  });
});

test('all-gap input stays a gap, not zero', async () => {
  expect(await render('sumSeries(gaps)')).toEqual([[60, 60, [null, null]]]);
  expect(await render('asPercent(coarse, gaps)')).toEqual([[60, 60, [null, null]]]);
});

test.each([
  ['scale(fine)', 'Target 1, character 1: scale: missing argument "factor".'],
  ['scale(fine, "much")', 'Target 1, character 13: scale: expected "factor" to be a number.'],
  [
    'scale(fine, 1, 2)',
    'Target 1, character 16: scale does not accept this many arguments; supported: seriesList, factor.',
  ],
  [
    'scale(fine, factr=2)',
    'Target 1, character 19: scale does not accept "factr"; supported: seriesList, factor.',
  ],
  ['scale(fine, 2, factor=2)', 'Target 1, character 23: scale: duplicate argument "factor".'],
  ['scal(fine, 2)', 'Target 1, character 1: Unknown function scal; try scale.'],
  [
    'alias(scale("a", 2), "b")',
    'Target 1, character 13: scale: expected "seriesList" to be metrics.',
  ],
  ['limit(fine, 1.5)', 'Target 1, character 13: limit: expected "n" to be an integer.'],
  ['groupByNode(fine, 0, "countSeries")', 'to be one of average'],
  [
    'divideSeries(fine, *)',
    'Target 1, character 1: divideSeries: expected one series to divide by, found 4.',
  ],
  ['grep(fine, "(")', 'Target 1, character 1: Invalid pattern'],
  ['aliasSub(fine, "f", "\\2")', 'The pattern has no group 2'],
  ['movingAverage(fine, 0)', 'Expected a window of at least one point'],
])('%s is refused', async (target, sentence) => {
  await expect(render(target)).rejects.toThrow(sentence);
});

test('a pathological pattern matches quickly', async () => {
  const target = `grep(alias(fine, "${'a'.repeat(5_000)}"), "^(a+)+$b")`;
  expect(await render(target)).toEqual([]);
});

test('an excessively expensive query is rejected', async () => {
  const heavy = `sumSeries(${Array(500).fill('*').join(',')})`;
  const wide = series('wide', 1, Array(20_000).fill(1));
  const answer = renderTargets([heavy], range, async () => [wide]);
  await expect(answer).resolves.toHaveLength(1);
  const more = renderTargets([heavy, heavy], range, async () => [wide]);
  await expect(more).rejects.toThrow('Query is too expensive');
});

describe('a chart with fewer points', () => {
  test('aligns buckets to multiples of their width, for any start time', () => {
    const list = [series('a', 10, [1, 2, 3, 4, 5, 6, 7], 50)];
    expect(fitted(list, 4)).toMatchObject([
      { startSeconds: 60, stepSeconds: 20, values: [2.5, 4.5, 6.5] },
    ]);
    expect(fitted(list, 7)).toEqual(list);
    expect(fitted(list, 1)).toMatchObject([{ startSeconds: 50, values: [4] }]);
  });
});

test('names with commas and quotes are quoted in CSV', () => {
  expect(toCsv([series('f(a,"b")', 10, [1.5])])).toBe('"f(a,""b"")",1970-01-01 00:00:00,1.5\r\n');
});
