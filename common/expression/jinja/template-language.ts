import type { ExpressionFunction } from '../define-function';
import { FUNCTIONS, functionTable } from '../function-table';
import { RANGE } from '../functions/template';
import type { Language } from '../parser';
import { ROOTS } from '../scope';
import { ANSIBLE_FILTERS } from './filters/ansible-filters';
import { mapFilter, SELECT_FILTERS } from './filters/applying-filters';
import { JSON_FILTERS } from './filters/json-filters';
import { LIST_FILTERS } from './filters/list-filters';
import { NUMBER_FILTERS } from './filters/number-filters';
import { TEXT_FILTERS } from './filters/text-filters';
import { VALUE_FILTERS } from './filters/value-filters';

/** Jinja filters, in addition to the built-in functions. */
export const FILTERS: readonly ExpressionFunction[] = [
  ...VALUE_FILTERS,
  ...TEXT_FILTERS,
  ...LIST_FILTERS,
  ...SELECT_FILTERS,
  ...NUMBER_FILTERS,
  ...JSON_FILTERS,
  ...ANSIBLE_FILTERS,
  // Each language replaces it with one that knows that language's filters.
  mapFilter(new Map()),
];

/** Jinja aliases for built-ins. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['d', 'default'],
  ['e', 'escape'],
  ['length', 'len'],
  ['count', 'len'],
  ['string', 'str'],
]);

/** The template language, with optional domain-specific filters. */
export function templateLanguage(more: readonly ExpressionFunction[] = []): Language {
  const functions = functionTable([...FUNCTIONS, RANGE]);
  const own = new Map([...FILTERS, ...more].map((each) => [each.name, each]));
  const filters = new Map([...functions, ...own]);
  filters.set('map', mapFilter(filters));
  for (const [alias, name] of ALIASES) {
    const known = filters.get(name);
    if (known !== undefined) filters.set(alias, known);
  }
  return { functions, filters, roots: ROOTS };
}
