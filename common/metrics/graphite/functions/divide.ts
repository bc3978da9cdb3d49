import { defineFunction, SERIES } from '../define-function';
import { QueryError } from '../query-error';
import { mapped, type TimeSeries, type Value } from '../time-series';
import { combined, expressionsOf } from './combine';

/** A missing operand or division by zero yields a gap. */
function quotient(value: Value | undefined, by: Value | undefined, factor = 1): Value {
  if (value == null || by == null || by === 0) return null;
  return (value / by) * factor;
}

function divided(dividend: TimeSeries, divisor: TimeSeries, name: string, factor = 1) {
  return combined([dividend, divisor], name, ([value, by]) => quotient(value, by, factor));
}

function percentages(
  list: readonly TimeSeries[],
  total: readonly TimeSeries[] | number | null,
): readonly TimeSeries[] {
  if (typeof total === 'number') {
    return list.map((series) =>
      mapped(series, `asPercent(${series.name},${total})`, (value) => quotient(value, total, 100)),
    );
  }
  const totals = total ?? combined(list, `sumSeries(${expressionsOf(list)})`, 'sum');
  const [only] = totals;
  if (only !== undefined && totals.length === 1) {
    return list.flatMap((one) => divided(one, only, `asPercent(${one.name},${only.name})`, 100));
  }
  if (totals.length !== list.length) {
    throw new QueryError(
      `asPercent: expected one total or one for each of the ${list.length} series, found ${totals.length}`,
    );
  }
  const [values, wholes] = [list.toSorted(byName), totals.toSorted(byName)];
  return values.flatMap((one, index) => {
    const whole = wholes[index] as TimeSeries;
    return divided(one, whole, `asPercent(${one.name},${whole.name})`, 100);
  });
}

function byName(a: TimeSeries, b: TimeSeries): number {
  if (a.name === b.name) return 0;
  return a.name < b.name ? -1 : 1;
}

export const divideFunctions = [
  defineFunction({
    name: 'divideSeries',
    group: 'Combine',
    description: 'Divides each series by another. Division by zero produces a gap.',
    parameters: [
      { name: 'dividendSeriesList', type: 'seriesList' },
      { name: 'divisorSeries', type: 'seriesList' },
    ],
    apply({ dividendSeriesList: dividends, divisorSeries: divisors }) {
      const [divisor] = divisors;
      if (divisors.length > 1) {
        throw new QueryError(
          `divideSeries: expected one series to divide by, found ${divisors.length}`,
        );
      }
      return dividends.flatMap((one) =>
        divisor === undefined
          ? mapped(one, `divideSeries(${one.name},MISSING)`, () => null)
          : divided(one, divisor, `divideSeries(${one.name},${divisor.name})`),
      );
    },
  }),

  defineFunction({
    name: 'asPercent',
    aliases: ['pct'],
    group: 'Combine',
    description:
      'Each series as a percentage of a total: a number, one series, a corresponding series or the sum of all series.',
    parameters: [SERIES, { name: 'total', type: 'any', default: null }],
    apply: ({ seriesList, total }) =>
      seriesList.length === 0 ? [] : percentages(seriesList, total),
  }),
];
