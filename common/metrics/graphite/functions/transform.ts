import { AGGREGATION_NAMES } from '../aggregations';
import { defineFunction, SERIES } from '../define-function';
import { formatGeneral } from '../general-format';
import { valuesFor } from '../rolled-up';
import { derived, mapped, type Value } from '../time-series';

export const transformFunctions = [
  defineFunction({
    name: 'scale',
    group: 'Transform',
    description: 'Multiplies each value by a factor.',
    parameters: [SERIES, { name: 'factor', type: 'float' }],
    apply: ({ seriesList, factor }) =>
      seriesList.map((series) =>
        mapped(series, `scale(${series.name},${formatGeneral(factor)})`, (value) =>
          value === null ? null : value * factor,
        ),
      ),
  }),

  defineFunction({
    name: 'offset',
    group: 'Transform',
    description: 'Adds a number to each value.',
    parameters: [SERIES, { name: 'factor', type: 'float' }],
    apply: ({ seriesList, factor }) =>
      seriesList.map((series) =>
        mapped(series, `offset(${series.name},${formatGeneral(factor)})`, (value) =>
          value === null ? null : value + factor,
        ),
      ),
  }),

  defineFunction({
    name: 'absolute',
    group: 'Transform',
    description: 'The absolute value of each point.',
    parameters: [SERIES],
    apply: ({ seriesList }) =>
      seriesList.map((series) =>
        mapped(series, `absolute(${series.name})`, (value) =>
          value === null ? null : Math.abs(value),
        ),
      ),
  }),

  defineFunction({
    name: 'transformNull',
    group: 'Transform',
    description: 'Replaces gaps with a number.',
    parameters: [SERIES, { name: 'default', type: 'float', default: 0 }],
    apply: ({ seriesList, default: fallback }) =>
      seriesList.map((series) =>
        mapped(
          series,
          `transformNull(${series.name},${formatGeneral(fallback)})`,
          (value) => value ?? fallback,
        ),
      ),
  }),

  defineFunction({
    name: 'keepLastValue',
    group: 'Transform',
    description: 'Fills gaps up to the given number of steps with the last value.',
    parameters: [SERIES, { name: 'limit', type: 'intOrInf', default: Number.POSITIVE_INFINITY }],
    apply: ({ seriesList, limit }) =>
      seriesList.map((series) =>
        derived(series, `keepLastValue(${series.name})`, { values: filled(series.values, limit) }),
      ),
  }),

  defineFunction({
    name: 'consolidateBy',
    group: 'Special',
    description: `Sets the function used to downsample points for a chart: ${AGGREGATION_NAMES.join(', ')}. Default: average.`,
    parameters: [SERIES, { name: 'consolidationFunc', type: 'aggFunc' }],
    apply: ({ seriesList, consolidationFunc }) =>
      seriesList.map((series) =>
        derived(series, `consolidateBy(${series.name},"${consolidationFunc.text}")`, {
          values: valuesFor(series, consolidationFunc.name),
          consolidateBy: consolidationFunc.name,
        }),
      ),
  }),
];

/** Leading gaps and gaps longer than `limit` are left unfilled. */
function filled(values: readonly Value[], limit: number): Value[] {
  const kept = [...values];
  let last: Value = null;
  let gap = 0;
  for (let index = 0; index <= kept.length; index++) {
    const value = kept[index] ?? null;
    if (value === null && index < kept.length) {
      gap += 1;
      continue;
    }
    if (gap <= limit) kept.fill(last, index - gap, index);
    gap = 0;
    last = value;
  }
  return kept;
}
