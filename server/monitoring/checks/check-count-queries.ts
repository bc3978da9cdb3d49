import { CHECK_STATES_BY_RANK, countsOf } from '@/common/base/check-counts';
import {
  CHECK_NODES_MAX,
  type CheckFilter,
  type CheckGrouping,
} from '@/common/monitoring/check-query';
import type { CheckGroupRow, CheckTotals } from '@/common/monitoring/check-view';
import type { Sql } from '@/server/db/database';
import { applies, every, type FilterSql, filterSql } from './check-filter-sql';
import { checkTotalsSql } from './check-totals-sql';
import { findNameMatches, type NameMatches } from './name-search-queries';

/** Maximum rows per grouping. Packs and checks are few, and longer node lists are not useful. */
const GROUPS_MAX: Readonly<Record<CheckGrouping, number>> = {
  check: 500,
  pack: 500,
  group: 500,
  node: CHECK_NODES_MAX,
};

interface Counted {
  readonly counts: readonly number[];
  readonly silent: readonly number[];
}

/** Counts matching checks by state. Those of stale nodes are counted separately. */
export async function countChecks(
  sql: Sql,
  filter: CheckFilter,
  nowMs: number,
  named?: NameMatches,
): Promise<CheckTotals> {
  const asked = filterSql(filter, nowMs, named ?? (await findNameMatches(sql, filter.query)));
  const { from, counted } = source(filter, asked);
  const { rows } = await sql.query<Counted>(`SELECT ${counted} FROM ${from}`, asked.values);
  return totals(rows[0] ?? { counts: [], silent: [] });
}

/** Counts checks by state within each grouping key, most severe first. */
export async function groupChecks(
  sql: Sql,
  by: CheckGrouping,
  filter: CheckFilter,
  nowMs: number,
): Promise<CheckGroupRow[]> {
  const asked = filterSql(filter, nowMs, await findNameMatches(sql, filter.query));
  const { from, counted } = source(filter, asked, by);
  const isOneRow = by === 'node' && asked.ofCheck.length === 0;
  const { rows } = await sql.query<Counted & { key: string; label: string }>(
    `SELECT ${KEYS[by]}, ${counted} FROM ${from} ${isOneRow ? '' : 'GROUP BY 1, 2'}
     ORDER BY counts DESC, silent DESC, label, key LIMIT ${GROUPS_MAX[by]}`,
    asked.values,
  );
  return rows.map(({ key, label, ...row }) => ({ key, label, ...totals(row) }));
}

const KEYS: Readonly<Record<CheckGrouping, string>> = {
  check: 'c."check" AS key, c."check" AS label',
  pack: 'c.pack AS key, c.pack AS label',
  node: 'n.id AS key, n.name AS label',
  group: 'member.name AS key, member.name AS label',
};

/**
 * Selects the table to count. Node-only filters sum the counts in node rows, so 10,000 nodes need
 * 10,000 rows instead of all their checks.
 */
function source(filter: CheckFilter, asked: FilterSql, by?: CheckGrouping) {
  const { reports, ofNode, ofCheck } = asked;
  const members = by === 'group' ? ', unnest(n."memberOf") AS member(name)' : '';
  if (ofCheck.length > 0) {
    const counts = (condition: string) =>
      listOf((rank) => `count(*) FILTER (WHERE c.rank = ${rank} AND ${condition})`);
    const conditions = every([applies(filter), ...ofNode, ...ofCheck]);
    const from = `${asked.checks} c JOIN "Node" n ON n.id = c."nodeId"${members} WHERE ${conditions}`;
    return { from, counted: both(counts, reports()) };
  }
  if (by === 'check' || by === 'pack') {
    const sums = (condition: string) =>
      listOf((rank) => `sum(c.checks) FILTER (WHERE c.rank = ${rank} AND ${condition})`);
    return { from: `${checkTotalsSql(asked)} c`, counted: both(sums, 'c.reports') };
  }
  if (by === 'node') {
    const kept = (condition: string) =>
      `CASE WHEN ${condition} THEN n."checkCounts" ELSE ${NONE} END`;
    return { from: `"Node" n WHERE ${every(ofNode)}`, counted: both(kept, reports()) };
  }
  // OFFSET 0 stops the planner from evaluating node liveness a dozen times per row.
  const reported = `(SELECT n."checkCounts", n."memberOf", ${reports()} AS reports
    FROM "Node" n WHERE ${every(ofNode)} OFFSET 0) n`;
  const sums = (condition: string) =>
    listOf((rank) => `sum(n."checkCounts"[${rank + 1}]) FILTER (WHERE ${condition})`);
  return { from: `${reported}${members}`, counted: both(sums, 'n.reports') };
}

const NONE = `ARRAY[${CHECK_STATES_BY_RANK.map(() => 0).join(', ')}]`;

function both(listWhere: (condition: string) => string, reports: string): string {
  return `${listWhere(reports)} AS counts, ${listWhere(`NOT ${reports}`)} AS silent`;
}

function listOf(of: (rank: number) => string): string {
  return `ARRAY[${CHECK_STATES_BY_RANK.map((_, rank) => `coalesce(${of(rank)}, 0)::int4`).join(', ')}]`;
}

function totals({ counts, silent }: Counted): CheckTotals {
  return { counts: countsOf(counts), silent: countsOf(silent) };
}
