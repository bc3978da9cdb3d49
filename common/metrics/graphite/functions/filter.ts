import { defineFunction, SERIES } from '../define-function';
import { formatGeneral } from '../general-format';
import { NameSearch } from '../name-search';
import { mapped } from '../time-series';

export const filterFunctions = [
  defineFunction({
    name: 'exclude',
    group: 'Filter Series',
    description: 'Excludes series whose name matches a regular expression (RE2).',
    parameters: [SERIES, { name: 'pattern', type: 'string' }],
    apply({ seriesList, pattern }) {
      const search = new NameSearch(pattern);
      return seriesList.filter(({ name }) => !search.test(name));
    },
  }),

  defineFunction({
    name: 'grep',
    group: 'Filter Series',
    description: 'Keeps only series whose name matches a regular expression (RE2).',
    parameters: [SERIES, { name: 'pattern', type: 'string' }],
    apply({ seriesList, pattern }) {
      const search = new NameSearch(pattern);
      return seriesList.filter(({ name }) => search.test(name));
    },
  }),

  defineFunction({
    name: 'limit',
    group: 'Filter Series',
    description: 'Keeps the first n series.',
    parameters: [SERIES, { name: 'n', type: 'integer' }],
    apply: ({ seriesList, n }) => seriesList.slice(0, n),
  }),

  defineFunction({
    name: 'removeAboveValue',
    group: 'Filter Data',
    description: 'Replaces values above n with gaps.',
    parameters: [SERIES, { name: 'n', type: 'float' }],
    apply: ({ seriesList, n }) =>
      seriesList.map((series) =>
        mapped(series, `removeAboveValue(${series.name}, ${formatGeneral(n)})`, (value) =>
          value !== null && value > n ? null : value,
        ),
      ),
  }),

  defineFunction({
    name: 'removeBelowValue',
    group: 'Filter Data',
    description: 'Replaces values below n with gaps.',
    parameters: [SERIES, { name: 'n', type: 'float' }],
    apply: ({ seriesList, n }) =>
      seriesList.map((series) =>
        mapped(series, `removeBelowValue(${series.name}, ${formatGeneral(n)})`, (value) =>
          value !== null && value < n ? null : value,
        ),
      ),
  }),
];
