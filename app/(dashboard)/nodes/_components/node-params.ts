import {
  createParser,
  type inferParserType,
  parseAsInteger,
  parseAsString,
  parseAsStringLiteral,
} from 'nuqs/server';
import { HEALTH_LABELS } from '@/common/base/health';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { NODE_SORTS, NODE_STATUSES } from '@/common/fleet/node';
import type { NodeQuery } from '@/common/fleet/node-query';

export const PAGE_SIZE = 50;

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
  health: parseAsStringLiteral(HEALTH_LABELS),
  sort: parseAsStringLiteral(NODE_SORTS).withDefault('health'),
  /** Default: the column's first direction. */
  dir: parseAsStringLiteral(['asc', 'desc'] as const),
  page: page.withDefault(0),
};

export type NodeSort = (typeof NODE_SORTS)[number];

export type NodeParams = inferParserType<typeof nodeParams>;

const QUERY_LENGTH_MAX = 128;
const PAGE_MAX = 100_000;

/** Builds the server query, clamping untrusted URL input to the allowed limits. */
export function nodeQueryOf(params: NodeParams): NodeQuery {
  const { q, group, state, health, sort, page: index } = params;
  return {
    query: q.trim().slice(0, QUERY_LENGTH_MAX),
    ...(group === null ? {} : { group: group.slice(0, GROUP_SET_LIMITS.length) }),
    ...(state === null ? {} : { state }),
    ...(health === null ? {} : { health }),
    sort,
    descending: directionOf(params) === 'desc',
    page: Math.min(index, PAGE_MAX),
    pageSize: PAGE_SIZE,
  };
}

export function isFiltered({ q, group, state, health }: NodeParams): boolean {
  return q.trim() !== '' || group !== null || state !== null || health !== null;
}

/** Sort order after a header click. The first click sorts worst first. */
export function sortedBy(sort: NodeSort, now: Pick<NodeParams, 'sort' | 'dir'>) {
  const turned = directionOf(now) === 'asc' ? 'desc' : 'asc';
  return {
    sort,
    dir: now.sort === sort ? turned : directionOf({ sort, dir: null }),
    page: 0,
  } as const;
}

export function directionOf({ sort, dir }: Pick<NodeParams, 'sort' | 'dir'>): 'asc' | 'desc' {
  return dir ?? (sort === 'name' || sort === 'version' ? 'asc' : 'desc');
}
