import { DAY_MS } from '@/common/base/duration';
import type { Arguments, InstantFunction } from './instant-function';
import { vectorOf } from './vector';

const MATH = [
  ...(['abs', 'ceil', 'floor', 'sqrt', 'exp', 'log2', 'log10'] as const),
  ...(['sin', 'cos', 'tan', 'asin', 'acos', 'atan'] as const),
  ...(['sinh', 'cosh', 'tanh', 'asinh', 'acosh', 'atanh'] as const),
];

/** Functions that compute each value separately, and conversions between scalars and vectors. */
export const VALUE_FUNCTIONS: Readonly<Record<string, InstantFunction>> = {
  ...Object.fromEntries(MATH.map((name) => [name, eachValue('vector', Math[name])])),
  ln: eachValue('vector', Math.log),
  sgn: eachValue('vector', Math.sign),
  deg: eachValue('vector', (value) => (value * 180) / Math.PI),
  rad: eachValue('vector', (value) => (value * Math.PI) / 180),
  round: eachValue(
    'vector scalar?',
    (value, to = 1) => Math.floor(value * (1 / to) + 0.5) / (1 / to),
  ),
  clamp: eachValue('vector scalar scalar', (value, min = 0, max = 0) =>
    max < min ? undefined : Math.max(min, Math.min(max, value)),
  ),
  clamp_min: eachValue('vector scalar', (value, min = 0) => Math.max(min, value)),
  clamp_max: eachValue('vector scalar', (value, max = 0) => Math.min(max, value)),

  minute: datePart((date) => date.getUTCMinutes()),
  hour: datePart((date) => date.getUTCHours()),
  day_of_week: datePart((date) => date.getUTCDay()),
  day_of_month: datePart((date) => date.getUTCDate()),
  day_of_year: datePart(
    (date) => Math.floor((date.getTime() - Date.UTC(date.getUTCFullYear(), 0)) / DAY_MS) + 1,
  ),
  days_in_month: datePart((date) =>
    new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 0)).getUTCDate(),
  ),
  month: datePart((date) => date.getUTCMonth() + 1),
  year: datePart((date) => date.getUTCFullYear()),

  pi: scalarOf('', () => Math.PI),
  time: scalarOf('', ({ timesMs }, step) => (timesMs[step] as number) / 1_000),
  start: scalarOf('', ({ query }) => query.startMs / 1_000),
  end: scalarOf('', ({ query }) => query.endMs / 1_000),
  step: scalarOf('', ({ query }) => query.stepMs / 1_000),
  range: scalarOf('', ({ query }) => (query.endMs - query.startMs) / 1_000),
  scalar: scalarOf('vector', ({ series = [] }, step) => {
    const present = series.filter(({ values }) => values[step] !== undefined);
    return present.length === 1 ? (present[0]?.values[step] as number) : Number.NaN;
  }),
  vector: {
    takes: 'scalar',
    apply: ({ numbers: [values = []] }) => vectorOf([{ labels: {}, values }]),
  },
  // The evaluator handles a plain selector, whose samples have times of their own.
  timestamp: {
    takes: 'vector',
    apply: (given) => mapValues(given, (_, step) => (given.timesMs[step] as number) / 1_000),
  },
};

function eachValue(
  takes: string,
  compute: (value: number, first?: number, second?: number) => number | undefined,
): InstantFunction {
  return {
    takes,
    apply(given) {
      const [first, second] = given.numbers;
      return mapValues(given, (value, step) => compute(value, first?.[step], second?.[step]));
    },
  };
}

function datePart(read: (date: Date) => number): InstantFunction {
  return {
    takes: 'vector?',
    apply({ series, timesMs }) {
      const now = { labels: {}, values: timesMs.map((timeMs) => timeMs / 1_000) };
      return mapValues({ series: series ?? [now] }, (seconds) =>
        read(new Date(Math.trunc(seconds) * 1_000)),
      );
    },
  };
}

function scalarOf(
  takes: string,
  compute: (given: Arguments, step: number) => number,
): InstantFunction {
  return {
    takes,
    returnsScalar: true,
    apply: (given) => ({
      kind: 'scalar',
      values: given.timesMs.map((_, step) => compute(given, step)),
    }),
  };
}

function mapValues(
  { series = [] }: Pick<Arguments, 'series'>,
  compute: (value: number, step: number) => number | undefined,
) {
  return vectorOf(
    series.map(({ labels, values }) => ({
      labels,
      dropsName: true,
      values: values.map((value, step) => (value === undefined ? undefined : compute(value, step))),
    })),
  );
}
