import {
  createParser,
  type inferParserType,
  parseAsBoolean,
  parseAsString,
  parseAsStringLiteral,
} from 'nuqs/server';
import { PROBLEM_STATES } from '@/common/base/check-counts';
import { CHECK_STATES, type CheckState } from '@/common/base/check-state';
import { NODE_REF_LENGTH_MAX } from '@/common/base/node-ref';
import {
  CHECK_GROUPINGS,
  CHECK_SORTS,
  type CheckFilter,
  type CheckGrouping,
  type CheckQuery,
  STALE_FILTERS,
} from '@/common/monitoring/check-query';

const CHECK_VIEWS = ['list', 'state', ...CHECK_GROUPINGS] as const;

const ANY = 'any';

/** Parses `critical,stale`, or `any` for all states. Drops unknown values. */
const states = createParser<readonly CheckState[]>({
  parse: (text) =>
    text === ANY ? [] : CHECK_STATES.filter((state) => text.split(',').includes(state)),
  serialize: (wanted) => (wanted.length === 0 ? ANY : wanted.join(',')),
  eq: (one, other) => one.join() === other.join(),
});

/** URL parameters; defaults are omitted. */
export const checkParams = {
  q: parseAsString.withDefault(''),
  group: parseAsString.withDefault(''),
  state: states.withDefault(PROBLEM_STATES),
  pack: parseAsString,
  check: parseAsString,
  node: parseAsString,
  silent: parseAsStringLiteral(STALE_FILTERS).withDefault('any'),
  all: parseAsBoolean.withDefault(false),
  view: parseAsStringLiteral(CHECK_VIEWS).withDefault('list'),
  sort: parseAsStringLiteral(CHECK_SORTS).withDefault('worst'),
  after: parseAsString,
};

export type CheckParams = inferParserType<typeof checkParams>;
export type CheckChange = Partial<CheckParams>;

const PAGE_SIZE = 100;

const LENGTH_MAX = {
  query: 128,
  group: 1_024,
  pack: 64,
  check: 200,
  node: NODE_REF_LENGTH_MAX,
  after: 1_024,
};

/** Builds the server filter, clamping untrusted URL input to the allowed limits. */
export function checkFilterOf(params: CheckParams): CheckFilter {
  const { q, group, pack, check, node, silent, all } = params;
  return {
    query: q.trim().slice(0, LENGTH_MAX.query),
    group: group.trim().slice(0, LENGTH_MAX.group),
    ...(pack === null ? {} : { pack: pack.slice(0, LENGTH_MAX.pack) }),
    ...(check === null ? {} : { check: check.slice(0, LENGTH_MAX.check) }),
    ...(node === null ? {} : { nodeId: node.slice(0, LENGTH_MAX.node) }),
    silent,
    all,
  };
}

export function checkQueryOf(params: CheckParams): CheckQuery {
  const { state, sort, after, view } = params;
  return {
    ...checkFilterOf(params),
    states: [...state],
    sort,
    ...(after === null ? {} : { after: after.slice(0, LENGTH_MAX.after) }),
    // Grouped views only need the counts.
    limit: view === 'list' ? PAGE_SIZE : 1,
  };
}

/** The summary table's rows. Without a grouping or state filter, it follows the failing checks. */
export function groupingOf(params: CheckParams): CheckGrouping | 'state' | undefined {
  if (params.view !== 'list') return params.view;
  return isDefaultFilter(params) ? 'check' : undefined;
}

export function isAll({ state }: Pick<CheckParams, 'state'>): boolean {
  return state.length === 0;
}

export function isDefaultFilter({ state }: Pick<CheckParams, 'state'>): boolean {
  return state.join() === PROBLEM_STATES.join();
}
