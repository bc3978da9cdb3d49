import { createParser, parseAsInteger, parseAsString, parseAsStringLiteral } from 'nuqs/server';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { NODE_SORTS, NODE_STATUSES, type NodeStatusName } from '@/common/fleet/node';
import type { NodeQuery } from '@/common/fleet/node-query';

export const PAGE_SIZE = 50;

const SORTS = NODE_SORTS;

/** 1-based in the URL. */
const page = createParser({
  parse: (text) => Math.max(0, (parseAsInteger.parse(text) ?? 1) - 1),
  serialize: (index: number) => String(index + 1),
});

/** URL parameters; defaults are omitted. */
export const nodeParams = {
  q: parseAsString.withDefault(''),
  group: parseAsString,
  state: parseAsStringLiteral(NODE_STATUSES),
  sort: parseAsStringLiteral(SORTS).withDefault('name'),
  dir: parseAsStringLiteral(['asc', 'desc'] as const).withDefault('asc'),
  page: page.withDefault(0),
};

export type NodeSort = (typeof SORTS)[number];

export interface NodeParams {
  readonly q: string;
  readonly group: string | null;
  readonly state: NodeStatusName | null;
  readonly sort: NodeSort;
  readonly dir: 'asc' | 'desc';
  readonly page: number;
}

const QUERY_LENGTH_MAX = 128;
const PAGE_MAX = 100_000;

/** Builds the server query, clamping untrusted URL input to the allowed limits. */
export function nodeQueryOf({ q, group, state, sort, dir, page: index }: NodeParams): NodeQuery {
  return {
    query: q.trim().slice(0, QUERY_LENGTH_MAX),
    ...(group === null ? {} : { group: group.slice(0, GROUP_SET_LIMITS.length) }),
    ...(state === null ? {} : { state }),
    sort,
    descending: dir === 'desc',
    page: Math.min(index, PAGE_MAX),
    pageSize: PAGE_SIZE,
  };
}

export function isFiltered({ q, group, state }: NodeParams): boolean {
  return q.trim() !== '' || group !== null || state !== null;
}

/** Sort order after a header click. The first click sorts worst first. */
export function sortedBy(sort: NodeSort, now: Pick<NodeParams, 'sort' | 'dir'>) {
  const dir = now.sort === sort ? turned(now.dir) : firstDirection(sort);
  return { sort, dir, page: 0 } as const;
}

function turned(dir: 'asc' | 'desc'): 'asc' | 'desc' {
  return dir === 'asc' ? 'desc' : 'asc';
}

function firstDirection(sort: NodeSort): 'asc' | 'desc' {
  return sort === 'name' || sort === 'version' ? 'asc' : 'desc';
}
