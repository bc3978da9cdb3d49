import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { QueryRange } from '@/common/metrics/graphite/define-function';
import { parsePattern } from '@/common/metrics/graphite/metric-pattern';
import { renderTargets } from '@/common/metrics/graphite/render';
import type { TimeSeries, Value } from '@/common/metrics/graphite/time-series';

interface Recorded {
  readonly graphite: string;
  readonly start: number;
  readonly step: number;
  readonly from: number;
  readonly until: number;
  readonly metrics: Readonly<Record<string, readonly Value[]>>;
  readonly answers: readonly {
    readonly target: string;
    readonly series: readonly {
      readonly name: string;
      readonly start: number;
      readonly step: number;
      readonly values: readonly Value[];
    }[];
  }[];
}

/** Recorded graphite-web responses, with the metrics that they were computed from. */
const recorded: Recorded = JSON.parse(
  readFileSync('tests/fixtures/graphite/render-1.1.8.json', 'utf8'),
);

async function fetch(pattern: string, range: QueryRange): Promise<TimeSeries[]> {
  const words = parsePattern(pattern);
  const { start, step } = recorded;
  const startSeconds = Math.floor(range.fromSeconds / step) * step + step;
  const end = Math.floor(range.untilSeconds / step) * step + step;
  return Object.keys(recorded.metrics)
    .filter((name) => {
      const parts = name.split('.');
      return parts.length === words.length && words.every((word, at) => word.test(parts[at] ?? ''));
    })
    .sort()
    .map((name) => ({
      name,
      pathExpression: pattern,
      tags: { name },
      startSeconds,
      stepSeconds: step,
      values: (recorded.metrics[name] ?? []).slice(
        (startSeconds - start) / step,
        (end - start) / step,
      ),
      consolidateBy: 'average',
    }));
}

const range = { fromSeconds: recorded.from, untilSeconds: recorded.until };

describe(`results match Graphite ${recorded.graphite}, with names, times and gaps`, () => {
  test.each(recorded.answers)('$target', async ({ target, series }) => {
    const found = await renderTargets([target], range, fetch);
    const shape = found.map(({ name, startSeconds, stepSeconds, values }) => ({
      name,
      start: startSeconds,
      step: stepSeconds,
      values: values.map((value) => (value === null ? null : Number(value.toPrecision(9)))),
    }));
    expect(shape).toEqual(
      series.map((one) => ({
        ...one,
        values: one.values.map((value) => value && Number(value.toPrecision(9))),
      })),
    );
  });
});
