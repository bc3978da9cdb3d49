import { type AggregationName, aggregate } from '../aggregations';
import { defineFunction, SERIES } from '../define-function';
import type { TimeSeries } from '../time-series';

/** Stable descending sort. Series without values come last. */
function largestFirst(list: readonly TimeSeries[], by: AggregationName): TimeSeries[] {
  return ranked(list, by)
    .sort((a, b) => compare(b.rank, a.rank))
    .map(({ series }) => series);
}

function smallestFirst(list: readonly TimeSeries[], by: AggregationName): TimeSeries[] {
  return ranked(list, by)
    .sort((a, b) => compare(a.rank, b.rank))
    .map(({ series }) => series);
}

function ranked(list: readonly TimeSeries[], by: AggregationName) {
  return list.map((series) => ({
    series,
    rank: aggregate(by, series.values) ?? Number.NEGATIVE_INFINITY,
  }));
}

function compare<Comparable extends number | string>(a: Comparable, b: Comparable): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** Defines a function that selects the top or bottom n series by an aggregate. */
function defineRanking(name: string, by: AggregationName, what: string) {
  const isHighest = name.startsWith('highest');
  return defineFunction({
    name,
    group: 'Filter Series',
    description: `Keeps the n series with the ${isHighest ? 'highest' : 'lowest'} ${what}.`,
    parameters: [SERIES, { name: 'n', type: 'integer' }],
    apply: ({ seriesList, n }) =>
      (isHighest ? largestFirst : smallestFirst)(seriesList, by).slice(0, n),
  });
}

export const sortFunctions = [
  defineRanking('highestCurrent', 'last', 'last value'),
  defineRanking('highestAverage', 'average', 'average'),
  defineRanking('highestMax', 'max', 'maximum'),
  defineRanking('lowestCurrent', 'last', 'last value'),
  defineRanking('lowestAverage', 'average', 'average'),

  defineFunction({
    name: 'sortByMaxima',
    group: 'Sorting',
    description: 'Sorts series by their maximum, in descending order.',
    parameters: [SERIES],
    apply: ({ seriesList }) => largestFirst(seriesList, 'max'),
  }),

  defineFunction({
    name: 'sortByName',
    group: 'Sorting',
    description: 'Sorts series by name. With natural sorting, cpu10 comes after cpu9.',
    parameters: [
      SERIES,
      { name: 'natural', type: 'boolean', default: false },
      { name: 'reverse', type: 'boolean', default: false },
    ],
    apply({ seriesList, natural, reverse }) {
      const keyOf = ({ name }: TimeSeries) =>
        natural ? name.replaceAll(/\d+/g, (digits) => digits.padStart(10, '0')) : name;
      const direction = reverse ? -1 : 1;
      return seriesList.toSorted((a, b) => direction * compare(keyOf(a), keyOf(b)));
    },
  }),
];
