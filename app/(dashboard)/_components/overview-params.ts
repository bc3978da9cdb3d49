import { type inferParserType, parseAsStringLiteral } from 'nuqs/server';
import { OVERVIEW_SORTS } from '@/common/fleet/node';
import type { OverviewQuery } from '@/common/fleet/node-query';

export const TABLE_ROWS_MAX = 20;

/** URL parameters; defaults are omitted. */
export const overviewParams = {
  display: parseAsStringLiteral(['clean', 'bro'] as const).withDefault('clean'),
  by: parseAsStringLiteral(['table', 'name', 'group'] as const).withDefault('table'),
  sort: parseAsStringLiteral(OVERVIEW_SORTS).withDefault('health'),
};

/** The table loads only its own rows. The other views show the whole fleet. */
export function overviewQueryOf({
  display,
  by,
  sort,
}: inferParserType<typeof overviewParams>): OverviewQuery {
  return display === 'clean' && by === 'table' ? { sort, limit: TABLE_ROWS_MAX } : {};
}
