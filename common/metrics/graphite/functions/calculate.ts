import { defineFunction, SERIES } from '../define-function';
import { formatGeneral } from '../general-format';
import { percentile } from '../percentile';
import { derived, type TimeSeries, type Value } from '../time-series';

/** Applies `next` to each value and its predecessor. A gap in either yields a gap. */
function changes({ values }: TimeSeries, next: (value: number, before: number) => Value): Value[] {
  return values.map((value, index) => {
    const before = values[index - 1] ?? null;
    return value === null || before === null ? null : next(value, before);
  });
}

const COUNTER_LIMITS = [
  { name: 'maxValue', type: 'float', default: null },
  { name: 'minValue', type: 'float', default: null },
] as const;

interface CounterLimits {
  readonly maxValue: number | null;
  readonly minValue: number | null;
}

/** A counter's increase. A decrease is a wrap from `maxValue` to `minValue`. */
function growth(series: TimeSeries, { maxValue, minValue }: CounterLimits): Value[] {
  const within = (value: Value) =>
    value === null ||
    (maxValue !== null && value > maxValue) ||
    (minValue !== null && value < minValue)
      ? null
      : value;
  const bounded = { ...series, values: series.values.map(within) };
  return changes(bounded, (value, before) => {
    if (value >= before) return value - before;
    if (maxValue !== null) return maxValue - before + (value - (minValue ?? 0)) + 1;
    return minValue === null ? null : value - minValue;
  });
}

export const calculateFunctions = [
  defineFunction({
    name: 'derivative',
    group: 'Transform',
    description: 'The difference between consecutive values.',
    parameters: [SERIES],
    apply: ({ seriesList }) =>
      seriesList.map((series) =>
        derived(series, `derivative(${series.name})`, {
          values: changes(series, (value, before) => value - before),
        }),
      ),
  }),

  defineFunction({
    name: 'nonNegativeDerivative',
    group: 'Transform',
    description:
      'The increase of a counter per step. A counter reset produces a gap, or wraps at maxValue if given.',
    parameters: [SERIES, ...COUNTER_LIMITS],
    apply: ({ seriesList, ...limits }) =>
      seriesList.map((series) =>
        derived(series, `nonNegativeDerivative(${series.name})`, {
          values: growth(series, limits),
        }),
      ),
  }),

  defineFunction({
    name: 'perSecond',
    group: 'Transform',
    description: 'The per-second rate of a counter; see nonNegativeDerivative.',
    parameters: [SERIES, ...COUNTER_LIMITS],
    apply: ({ seriesList, ...limits }) =>
      seriesList.map((series) =>
        derived(series, `perSecond(${series.name})`, {
          values: growth(series, limits).map((value) =>
            value === null ? null : Number((value / series.stepSeconds).toFixed(6)),
          ),
        }),
      ),
  }),

  defineFunction({
    name: 'integral',
    group: 'Transform',
    description: 'The cumulative sum. Gaps are preserved and add nothing.',
    parameters: [SERIES],
    apply: ({ seriesList }) =>
      seriesList.map((series) => {
        let total = 0;
        const values = series.values.map((value) => {
          total += value ?? 0;
          return value === null ? null : total;
        });
        return derived(series, `integral(${series.name})`, { values });
      }),
  }),

  defineFunction({
    name: 'nPercentile',
    group: 'Calculate',
    description: 'A flat line at the n-th percentile of all values of each series.',
    parameters: [SERIES, { name: 'n', type: 'float' }],
    apply: ({ seriesList, n }) =>
      seriesList.flatMap((series) => {
        const value = percentile(series.values, n);
        if (value === null) return [];
        const name = `nPercentile(${series.name}, ${formatGeneral(n)})`;
        return derived(series, name, { values: series.values.map(() => value) });
      }),
  }),
];
