import { type CheckProblem, PROBLEM_STATES, rankOf, sumOfCounts } from '@/common/base/check-counts';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { CheckQuery } from '@/common/monitoring/check-query';
import type { CheckPage } from '@/common/monitoring/check-view';
import type { Sql, SqlValue } from '@/server/db/database';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';
import { checkState } from './check-columns';
import { countChecks } from './check-count-queries';
import { applies, every, filterSql } from './check-filter-sql';
import { afterSql, cursorOf, orderSql } from './check-order';
import { CHECK_COLUMNS, checkRow, type StoredCheck } from './check-row';
import { findNameMatches } from './name-search-queries';

/**
 * A page of matching checks. Keyset pagination prevents one check's state change from moving others
 * between pages.
 * @throws {AppError} INVALID for an invalid group expression or cursor
 */
export async function searchChecks(sql: Sql, query: CheckQuery, nowMs: number): Promise<CheckPage> {
  const named = await findNameMatches(sql, query.query);
  const { values, ofNode, ofCheck } = filterSql(query, nowMs, named);
  const conditions = [applies(query), ...ofNode, ...ofCheck];
  if (query.states.length > 0) conditions.push(rankSql(query.states.map(rankOf), values));
  if (query.after !== undefined) conditions.push(afterSql(query.sort, query.after, values));
  const { rows } = await sql.query<StoredCheck>(
    `SELECT ${CHECK_COLUMNS} FROM "NodeCheck" c JOIN "Node" n ON n.id = c."nodeId"
     WHERE ${every(conditions)} ORDER BY ${orderSql(query.sort)} LIMIT $${values.push(query.limit + 1)}`,
    values,
  );
  const { counts, silent } = await countChecks(sql, query, nowMs, named);
  const states = query.states.length === 0 ? undefined : query.states;
  const shown = rows.slice(0, query.limit);
  const last = shown.at(-1);
  return {
    rows: shown.map(checkRow),
    counts,
    silent,
    total: sumOfCounts(counts, states) + sumOfCounts(silent, states),
    next: rows.length <= query.limit || last === undefined ? null : cursorOf(query.sort, last),
  };
}

/** Consecutive ranks become a range, which allows an ordered index scan. */
function rankSql(ranks: readonly number[], values: SqlValue[]): string {
  const [first, last] = [Math.min(...ranks), Math.max(...ranks)];
  if (new Set(ranks).size === last - first + 1) return `c.rank BETWEEN ${first} AND ${last}`;
  return `c.rank = ANY($${values.push(ranks)}::int2[])`;
}

/** The maximum problems in a summary. The list has the rest. */
const PROBLEMS_MAX = 50;
const RANKS = PROBLEM_STATES.map(rankOf);

/** Selects applicable checks of reporting nodes. */
const COUNTS = `c.applies AND c."nodeId" NOT IN (
  SELECT n.id FROM "Node" n WHERE NOT ${isLiveSql({ node: 'n', staleBefore: '$1' })})`;

interface Row extends Omit<CheckProblem, 'state' | 'sinceMs'> {
  readonly state: string;
  readonly since: Date;
}

/**
 * Failing checks of reporting nodes, aggregated to one row per check.
 * After a switch failure there can be a thousand times more problems than the statistics suggest,
 * and PostgreSQL would look them up node by node. `NOT IN` forces it to read the stale nodes once
 * into a hash table.
 */
export async function findProblems(sql: Sql, nowMs: number): Promise<CheckProblem[]> {
  const { rows } = await sql.query<Row>(
    `WITH stands AS (
       SELECT c."check", c.rank, count(*) AS nodes, max(c.since) AS since FROM "NodeCheck" c
       WHERE c.rank = ANY($2::int2[]) AND ${COUNTS} GROUP BY 1, 2
     ), worst AS (
       SELECT DISTINCT ON ("check") "check", rank, since,
         (sum(nodes) OVER (PARTITION BY "check"))::int4 AS nodes
       FROM stands ORDER BY "check", rank
     ), first AS (
       SELECT * FROM worst ORDER BY rank, nodes DESC, since DESC, "check" LIMIT ${PROBLEMS_MAX}
     )
     SELECT first."check", one.state, first.since, one.output, one."nodeId", n.name AS "nodeName",
       first.nodes
     FROM first, LATERAL (
       SELECT c.state, c.output, c."nodeId" FROM "NodeCheck" c
       WHERE c."check" = first."check" AND c.rank = first.rank AND c.since = first.since AND ${COUNTS}
       ORDER BY c."nodeId" LIMIT 1) one JOIN "Node" n ON n.id = one."nodeId"
     ORDER BY first.rank, first.nodes DESC, first.since DESC, first."check"`,
    [new Date(nowMs - STALE_AFTER_MS), RANKS],
  );
  return rows.map(({ since, state, ...row }) => ({
    ...row,
    state: checkState(state) ?? 'unknown',
    sinceMs: since.getTime(),
  }));
}
