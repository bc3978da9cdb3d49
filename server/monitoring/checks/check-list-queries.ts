import type { HealthCount } from '@/common/alerting/problem-summary';
import { type CheckProblem, rankOf, sumOfCounts } from '@/common/base/check-counts';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { CheckQuery } from '@/common/monitoring/check-query';
import type { CheckPage, CheckRow } from '@/common/monitoring/check-view';
import type { Sql, SqlValue } from '@/server/db/database';
import { HANDLED_CHECKS } from '@/server/fleet/nodes/handling-queries';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';
import { countChecks } from './check-count-queries';
import { applies, every, filterSql } from './check-filter-sql';
import { afterSql, cursorOf, orderSql } from './check-order';
import { CHECK_COLUMNS, checkRow, LAST_PROBLEM, type StoredCheck } from './check-row';
import { findNameMatches } from './name-search-queries';

/**
 * A page of matching checks. Keyset pagination prevents one check's state change from moving others
 * between pages.
 * @throws {AppError} INVALID for an invalid group expression or cursor
 */
export async function searchChecks(sql: Sql, query: CheckQuery, nowMs: number): Promise<CheckPage> {
  const named = await findNameMatches(sql, query.query);
  const { values, checks, ofNode, ofCheck } = filterSql(query, nowMs, named);
  const conditions = [applies(query), ...ofNode, ...ofCheck];
  if (query.states.length > 0) conditions.push(rankSql(query.states.map(rankOf), values));
  if (query.after !== undefined) conditions.push(afterSql(query.sort, query.after, values));
  const { rows } = await sql.query<StoredCheck>(
    `SELECT ${CHECK_COLUMNS} FROM ${checks} c JOIN "Node" n ON n.id = c."nodeId"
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

/**
 * Selects the checks of reporting nodes. After a switch failure there can be a thousand times more
 * problems than the statistics suggest, and PostgreSQL would look them up node by node. `NOT IN`
 * forces it to read the stale nodes once into a hash table, as a full join does.
 */
const IS_REPORTED = `"nodeId" NOT IN (
  SELECT n.id FROM "Node" n WHERE NOT ${isLiveSql({ node: 'n', staleBefore: '$1' })})`;

export type FleetProblem = CheckProblem & Pick<CheckRow, 'handling'>;

/**
 * Failing checks of reporting nodes, aggregated to one row per check.
 * @param byHandling one row for each handling of a check, unhandled ones first
 */
export async function findProblems(sql: Sql, nowMs: number, byHandling = false) {
  const { rows } = await sql.query<FleetProblem>(
    `WITH worst AS (
       SELECT DISTINCT ON ("check", handling) "check", handling, rank, since, "nodeId",
         (count(*) OVER (PARTITION BY "check", handling))::int4 AS nodes
       FROM (SELECT * FROM "NodeCheck" WHERE applies AND rank <= ${LAST_PROBLEM}) failing
       FULL JOIN (SELECT * FROM ${HANDLED_CHECKS} one WHERE ${byHandling}) handled
         USING ("nodeId", "check")
       WHERE ${IS_REPORTED}
       ORDER BY "check", handling, rank, since DESC, "nodeId")
     SELECT "check", c.state, nodes, "nodeId", n.name AS "nodeName", c.output, handling,
       (extract(epoch FROM c.since) * 1000)::float8 AS "sinceMs"
     FROM worst JOIN "NodeCheck" c USING ("nodeId", "check") JOIN "Node" n ON n.id = "nodeId"
     ORDER BY handling IS NOT NULL, c.rank, nodes DESC, c.since DESC, "check" LIMIT ${PROBLEMS_MAX}`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}

/** @returns a function that gives any of these problems its latest output in the same state */
export async function findOutputs(sql: Sql, problems: readonly FleetProblem[]) {
  type Output = Pick<CheckProblem, 'nodeId' | 'check' | 'state' | 'output'>;
  const keyOf = ({ nodeId, check, state }: Output): string => `${nodeId} ${state} ${check}`;
  const { rows } = await sql.query<Output>(
    `SELECT "nodeId", "check", state, output
     FROM unnest($1::text[], $2::text[]) AS wanted("nodeId", "check")
     JOIN "NodeCheck" USING ("nodeId", "check")`,
    [problems.map(({ nodeId }) => nodeId), problems.map(({ check }) => check)],
  );
  const outputs = new Map(rows.map((row) => [keyOf(row), row.output]));
  return (problem: FleetProblem): FleetProblem => ({
    ...problem,
    output: outputs.get(keyOf(problem)) ?? problem.output,
  });
}

export async function findFailingChecks(sql: Sql, nodeId: string): Promise<CheckRow[]> {
  const { rows } = await sql.query<StoredCheck>(
    `SELECT ${CHECK_COLUMNS} FROM "NodeCheck" c JOIN "Node" n ON n.id = c."nodeId"
     WHERE c."nodeId" = $1 AND c.applies AND c.rank <= ${LAST_PROBLEM} ORDER BY c."check"`,
    [nodeId],
  );
  return rows.map(checkRow);
}

export async function countHandledChecks(sql: Sql, nowMs: number) {
  const { rows } = await sql.query<HealthCount>(
    `SELECT state, handling, count(*)::int4 AS count FROM ${HANDLED_CHECKS} handled
     WHERE ${IS_REPORTED} GROUP BY 1, 2`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}
