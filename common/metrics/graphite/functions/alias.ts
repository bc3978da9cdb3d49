import { defineFunction, SERIES } from '../define-function';
import { NameSearch } from '../name-search';
import { nameSegmentsOf } from '../name-segments';

export const aliasFunctions = [
  defineFunction({
    name: 'alias',
    group: 'Alias',
    description: 'Renames the series: alias(web.cpu, "CPU").',
    parameters: [SERIES, { name: 'newName', type: 'string' }],
    apply: ({ seriesList, newName }) => seriesList.map((series) => ({ ...series, name: newName })),
  }),

  defineFunction({
    name: 'aliasByNode',
    aliases: ['aliasByTags'],
    group: 'Alias',
    description:
      'Names each series by zero-based segments of its path: aliasByNode(web.net.eth0.bytes, 0, 2) is web.eth0.',
    parameters: [SERIES, { name: 'nodes', type: 'nodeOrTag', multiple: true }],
    apply: ({ seriesList, nodes }) =>
      seriesList.map((series) => ({ ...series, name: nameSegmentsOf(series, nodes) })),
  }),

  defineFunction({
    name: 'aliasSub',
    group: 'Alias',
    description:
      'Renames series with a regular expression (RE2): aliasSub(web.*, "^.*TCP(\\d+)", "\\1").',
    parameters: [SERIES, { name: 'search', type: 'string' }, { name: 'replace', type: 'string' }],
    apply({ seriesList, search, replace }) {
      const names = new NameSearch(search);
      return seriesList.map((series) => ({ ...series, name: names.replace(series.name, replace) }));
    },
  }),
];
