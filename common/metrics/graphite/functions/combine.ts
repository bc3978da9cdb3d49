import type { AggregationName } from '../aggregations';
import { align, combine } from '../align';
import { type Aggregator, defineFunction, SERIES, SERIES_LISTS } from '../define-function';
import { formatGeneral } from '../general-format';
import { nameSegmentsOf } from '../name-segments';
import { percentile } from '../percentile';
import type { TimeSeries, Value } from '../time-series';

/** Otherwise each percentage of thousands of series would list them all in its name. */
const EXPRESSIONS_LENGTH_MAX = 1_000;

/** The distinct source expressions of the series. */
export function expressionsOf(list: readonly TimeSeries[]): string {
  const all = [...new Set(list.map(({ pathExpression }) => pathExpression))].join(',');
  return all.length <= EXPRESSIONS_LENGTH_MAX ? all : `${all.slice(0, EXPRESSIONS_LENGTH_MAX)}…`;
}

/** Combines series into one. Empty input yields no series. */
export function combined(
  list: readonly TimeSeries[],
  name: string,
  how: AggregationName | ((row: readonly Value[]) => Value),
): TimeSeries[] {
  const [first] = list;
  if (first === undefined) return [];
  const aligned = align(list);
  const shared = Object.entries(first.tags).filter(([tag, value]) =>
    list.every(({ tags }) => tags[tag] === value),
  );
  const { startSeconds, stepSeconds } = aligned;
  return [
    {
      name,
      pathExpression: name,
      tags: { name, ...Object.fromEntries(shared) },
      startSeconds,
      stepSeconds,
      values: combine(aligned, how),
      consolidateBy: 'average',
    },
  ];
}

function defineCombination(how: AggregationName, aliases: readonly string[], description: string) {
  const name = `${how}Series`;
  return defineFunction({
    name,
    aliases,
    group: 'Combine',
    description,
    parameters: [SERIES_LISTS],
    apply: ({ seriesLists }) =>
      combined(seriesLists, `${name}(${expressionsOf(seriesLists)})`, how),
  });
}

/** Combines series with equal name segments, in order of first occurrence. */
function grouped(
  list: readonly TimeSeries[],
  { text, name: how }: Aggregator,
  nodes: readonly (number | string)[],
): TimeSeries[] {
  const groups = new Map<string, TimeSeries[]>();
  for (const series of list) {
    const key = nameSegmentsOf(series, nodes);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [series]);
    else group.push(series);
  }
  const title = text === 'avg' ? how : text.replace(/Series$/, '');
  return [...groups].flatMap(([name, group]) =>
    combined(group, `${title}Series(${expressionsOf(group)})`, how).map((one) => ({
      ...one,
      name,
    })),
  );
}

export const combineFunctions = [
  defineCombination('sum', ['sum'], 'The sum of all series at each timestamp.'),
  defineCombination('average', ['avg'], 'The average of all series at each timestamp.'),
  defineCombination('max', [], 'The largest value of all series at each timestamp.'),
  defineCombination('min', [], 'The smallest value of all series at each timestamp.'),
  defineCombination('diff', [], 'Subtracts all other series from the first.'),

  defineFunction({
    name: 'multiplySeries',
    group: 'Combine',
    description: 'The product of all series at each timestamp. A gap in any series produces a gap.',
    parameters: [SERIES_LISTS],
    apply: ({ seriesLists }) =>
      seriesLists.length === 1
        ? seriesLists
        : combined(seriesLists, `multiplySeries(${expressionsOf(seriesLists)})`, 'multiply'),
  }),

  defineFunction({
    name: 'countSeries',
    group: 'Combine',
    description: 'The number of series, including those without values.',
    parameters: [SERIES_LISTS],
    apply: ({ seriesLists }) =>
      combined(seriesLists, `countSeries(${expressionsOf(seriesLists)})`, (row) => row.length),
  }),

  defineFunction({
    name: 'percentileOfSeries',
    group: 'Combine',
    description: 'The n-th percentile of all series at each timestamp.',
    parameters: [
      SERIES,
      { name: 'n', type: 'float' },
      { name: 'interpolate', type: 'boolean', default: false },
    ],
    apply({ seriesList, n, interpolate }) {
      const name = `percentileOfSeries(${seriesList[0]?.pathExpression},${formatGeneral(n)})`;
      return combined(seriesList, name, (row) => percentile(row, n, interpolate));
    },
  }),

  defineFunction({
    name: 'groupByNode',
    group: 'Combine',
    description:
      'Aggregates series by a zero-based path segment: groupByNode(*.cpu.usage, 0, "max").',
    parameters: [
      SERIES,
      { name: 'nodeNum', type: 'nodeOrTag' },
      { name: 'callback', type: 'aggFunc', default: 'average' },
    ],
    apply: ({ seriesList, nodeNum, callback }) => grouped(seriesList, callback, [nodeNum]),
  }),

  defineFunction({
    name: 'groupByNodes',
    group: 'Combine',
    description:
      'Like groupByNode, with multiple segments: groupByNodes(*.net.*.bytes, "sum", 0, 2).',
    parameters: [
      SERIES,
      { name: 'callback', type: 'aggFunc' },
      { name: 'nodes', type: 'nodeOrTag', multiple: true },
    ],
    apply: ({ seriesList, callback, nodes }) => grouped(seriesList, callback, nodes),
  }),
];
