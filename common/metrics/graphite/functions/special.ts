import { defineFunction } from '../define-function';
import { QueryError } from '../query-error';

export const specialFunctions = [
  defineFunction({
    name: 'seriesByTag',
    group: 'Special',
    description:
      'Selects metrics by label: seriesByTag("name=cpustats_user", "node=~web", "cpu!=cpu_all").',
    parameters: [{ name: 'tagExpressions', type: 'string', multiple: true }],
    // The evaluator handles this as a pattern, since it selects metrics.
    apply() {
      throw new QueryError('seriesByTag requires strings such as "name=cpustats_user"');
    },
  }),
];
