import type { ComplianceMatrix, ResultFilter } from '@/common/compliance/compliance-view';
import type { Sql } from '@/server/db/database';
import { FILTERED_STATUS_SQL, filterValues, rankOf } from './rule-status-sql';
import { timesOf } from './score-store';

const NODES_MAX = 300;
const RULES_MAX = 1_000;

/** Above the display limit, the least compliant nodes take priority. */
export async function findMatrix(
  sql: Sql,
  nowMs: number,
  filter: ResultFilter,
): Promise<ComplianceMatrix> {
  const values = [...timesOf(nowMs), ...filterValues(filter)];
  const nodes = await sql.query<{ id: string; name: string; total: number }>(
    `SELECT "nodeId" AS id, min(name) AS name, (count(*) OVER ())::int4 AS total
         FROM ${FILTERED_STATUS_SQL} GROUP BY "nodeId"
         ORDER BY count(*) FILTER (WHERE standing IN ('error', 'drifted')) DESC, min(name)
         LIMIT ${NODES_MAX}`,
    values,
  );
  const ids = nodes.rows.map(({ id }) => id);
  const { rows } = await sql.query<{
    rules: string;
    rule: string;
    nodeIds: string[];
    ranks: number[];
  }>(
    `SELECT rules, rule, array_agg("nodeId") AS "nodeIds",
           array_agg((${rankOf('standing')})::int4) AS ranks
         FROM ${FILTERED_STATUS_SQL} AND "nodeId" = ANY($5::text[])
         GROUP BY rules, rule ORDER BY rules, rule LIMIT ${RULES_MAX}`,
    [...values, ids],
  );
  return {
    nodes: nodes.rows.map(({ id, name }) => ({ id, name })),
    total: nodes.rows[0]?.total ?? 0,
    rows: rows.map(({ rules, rule, nodeIds, ranks }) => {
      const ofNode = new Map(nodeIds.map((id, at) => [id, ranks[at]]));
      return { rules, rule, cells: ids.map((id) => ofNode.get(id) ?? '-').join('') };
    }),
  };
}
