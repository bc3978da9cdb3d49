import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  type LabelledSamples,
  QueryEvaluation,
  type Select,
} from '@/common/metrics/promql/evaluate-query';
import { matcherOf } from '@/common/metrics/promql/matcher';
import { parseQuery } from '@/common/metrics/promql/parse-query';
import type { Labels, Outcome } from '@/common/metrics/promql/vector';

type Answer = { readonly query: string } & (
  | { readonly error: string }
  | {
      readonly series: readonly {
        readonly labels: Labels;
        /** Seconds after the start, and the value as Prometheus writes it. */
        readonly values: readonly (readonly [number, string])[];
      }[];
    }
);

interface Recorded {
  readonly prometheus: string;
  readonly start: number;
  readonly samples: readonly {
    readonly labels: Labels;
    readonly values: readonly (number | null)[];
  }[];
  readonly answers: readonly Answer[];
}

/** Recorded Prometheus `query_range` responses, with the samples that they were computed from. */
const recorded: Recorded = JSON.parse(
  readFileSync('tests/fixtures/prometheus/query-range-2.42.json', 'utf8'),
);

const STEPS = { startMs: (recorded.start + 300) * 1_000, stepMs: 150_000, count: 11 };

/** Use Prometheus storage order, since topk picks the first of equal values. */
const byLabels = (a: { labels: Labels }, b: { labels: Labels }) =>
  JSON.stringify(Object.entries(a.labels).sort()) < JSON.stringify(Object.entries(b.labels).sort())
    ? -1
    : 1;

/** Every ten seconds plus a few milliseconds, as Prometheus received them. */
const series: LabelledSamples[] = recorded.samples
  .map(({ labels, values }) => {
    const known = values.flatMap((value, index) =>
      value === null
        ? []
        : [{ value, time: recorded.start * 1_000 + index * 10_000 + 3_007 + (index % 3) * 11 }],
    );
    return {
      labels,
      samples: {
        times: Float64Array.from(known, ({ time }) => time),
        values: Float64Array.from(known, ({ value }) => value),
      },
    };
  })
  .sort(byLabels);

const select: Select = async (matchers) => {
  const tests = matchers.map(matcherOf);
  return series.filter(({ labels }) => tests.every((matches) => matches(labels)));
};

function numberOf(text: string): number {
  return /Inf$/.test(text) ? (text.startsWith('-') ? -Infinity : Infinity) : Number(text);
}

function shapeOf(outcome: Outcome) {
  const found =
    outcome.kind === 'scalar' ? [{ labels: {}, values: outcome.values }] : outcome.series;
  return found.map(({ labels, values }) => ({
    labels,
    values: values.flatMap((value, step) =>
      value === undefined ? [] : [[300 + step * 150, Number(value.toPrecision(12))]],
    ),
  }));
}

describe(`results match Prometheus ${recorded.prometheus}, with labels, times and gaps`, () => {
  test.each(recorded.answers)('$query', async (answer) => {
    const evaluation = new QueryEvaluation(select, STEPS);
    const found = (async () => shapeOf(await evaluation.evaluate(parseQuery(answer.query))))();
    if ('error' in answer) return await expect(found).rejects.toThrow();
    const wanted = answer.series.map(({ labels, values }) => ({
      labels,
      values: values.map(([time, text]) => [time, Number(numberOf(text).toPrecision(12))]),
    }));
    expect((await found).sort(byLabels)).toEqual(wanted.sort(byLabels));
  });
});
