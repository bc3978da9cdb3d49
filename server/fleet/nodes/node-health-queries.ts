import {
  type MaintainedNode,
  type MaintenanceTest,
  NO_MAINTENANCE,
} from '@/common/alerting/engine/node-maintenance';
import { PROBLEM_STATES, rankOf } from '@/common/base/check-counts';
import {
  HEALTH_ORDER,
  type Health,
  type HealthState,
  healthOfRank,
  healthRank,
} from '@/common/base/health';
import { CLOCK_SKEW_MS_MAX, type NodeRow, STALE_AFTER_MS } from '@/common/fleet/node';
import {
  handledCheckStates,
  type NodeProblem,
  nodeHealth,
  OFFLINE_STATES,
  STATUS_HEALTH,
} from '@/common/fleet/node-health';
import type { Sql, SqlValue } from '@/server/db/database';
import { findUnreachable, HANDLED_CHECKS, OPEN_PROBLEMS } from './handling-queries';
import type { Unmarked } from './node-row';
import { isLiveSql, statusSql } from './status-sql';

/** The time at which health is evaluated, and the maintenance at that time. */
export interface HealthMoment {
  readonly nowMs: number;
  readonly maintenanceOf: MaintenanceTest;
}

/** Rows of `NodeProblem`. */
const NODE_PROBLEMS = `(
  SELECT "nodeId", kind, severity AS state, handling FROM ${OPEN_PROBLEMS} problem WHERE kind <> 'check'
  UNION ALL SELECT "nodeId", 'check', state, handling FROM ${HANDLED_CHECKS} handled)`;
const UNCONFIGURED = `(SELECT count(*)::int4 FROM "NodeCollector" collector
  WHERE collector."nodeId" = "Node".id AND collector.state = 'missing-configuration')`;
const IS_SKEWED = `abs("clockSkewMs") > ${CLOCK_SKEW_MS_MAX}`;
const SERVER_ALERTS = ['critical', 'warning', 'unknown'] as const;
const LOOKUPS_MAX = 20;

/** What other tables hold about some nodes. */
export interface RowProblems {
  readonly found: ReadonlyMap<string, StoredProblems>;
  readonly unreachable: ReadonlyMap<string, string>;
}

interface StoredProblems {
  readonly id: string;
  /** Collectors that need set-up. */
  readonly unset: number;
  readonly problems: readonly NodeProblem[] | null;
}

/** @returns a function that completes any of these rows from other tables */
export async function findRowDetails(
  sql: Sql,
  nodes: readonly Pick<NodeRow, 'id'>[],
  moment: HealthMoment,
) {
  const ids = nodes.map(({ id }) => id);
  return rowCompleter(await findRowProblems(sql, ids), moment);
}

export async function findRowProblems(sql: Sql, ids: readonly string[]): Promise<RowProblems> {
  // PostgreSQL would look each node up in each open alert. The expression makes it scan them once.
  const nodeId = ids.length > LOOKUPS_MAX ? `"nodeId" || ''` : '"nodeId"';
  const { rows } = await sql.query<StoredProblems>(
    `SELECT id, problems, CASE WHEN "collectorsFailing" > 0 THEN ${UNCONFIGURED} ELSE 0 END AS unset
     FROM "Node" LEFT JOIN (SELECT "nodeId" AS id, jsonb_agg(one) AS problems FROM ${NODE_PROBLEMS} one
       WHERE ${nodeId} = ANY($1::text[]) GROUP BY 1) found USING (id)
     WHERE id = ANY($1::text[])`,
    [ids],
  );
  const found = new Map(rows.map((row) => [row.id, row]));
  return { found, unreachable: await findUnreachable(sql) };
}

export function rowCompleter(
  { found, unreachable }: RowProblems,
  { nowMs, maintenanceOf }: HealthMoment,
) {
  return <Row extends Unmarked<NodeRow>>(row: Row) => {
    const problems = found.get(row.id)?.problems ?? [];
    const others = problems.flatMap(({ kind, state }) => (kind === 'external' ? state : []));
    const node = {
      ...row,
      collectorsUnconfigured: found.get(row.id)?.unset ?? 0,
      serverAlert: SERVER_ALERTS.find((state) => others.includes(state)) ?? null,
      unreachableBehind: unreachable.get(`node:${row.id}`) ?? null,
      maintenance: maintenanceOf(row),
    };
    const handled = handledCheckStates(node, problems);
    return {
      ...node,
      health: nodeHealth(node, problems, nowMs),
      ...(handled.length > 0 && { handledCheckStates: handled }),
    };
  };
}

const ORDER = HEALTH_ORDER.map(({ state, handling }) => `"${state} ${handling ?? ''}"`).join();
const rankSql = (state: string, handling: string): string =>
  `array_position('{${ORDER}}'::text[], concat(${state}, ' ', ${handling})) - 1`;
const rank = (state: HealthState): number => healthRank({ state, handling: null });

/** Whether a node is not live, or has a failing collector or a skewed clock. */
export function isImpairedSql(staleBefore: string): string {
  return `NOT ${isLiveSql({ staleBefore })} OR "collectorsFailing" > 0 OR ${IS_SKEWED}`;
}

/** The IDs of the nodes whose health is affected by their maintenance, sorted. */
export async function findMaintained(
  sql: Sql,
  { nowMs, maintenanceOf }: HealthMoment,
): Promise<string[]> {
  if (maintenanceOf === NO_MAINTENANCE) return [];
  const { rows } = await sql.query<MaintainedNode>(
    `SELECT id, "memberOf" FROM "Node" WHERE ${isImpairedSql('$1')}`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows
    .filter(maintenanceOf)
    .map(({ id }) => id)
    .sort();
}

/**
 * The SQL equivalent of `nodeHealth`: the table "Node" with the column `health`, a `healthRank`.
 * The full join and the offset rule out a nested loop, which outdated statistics would select.
 * @param values receives its parameters
 */
export async function rankedNodesSql(
  sql: Sql,
  values: SqlValue[],
  moment: HealthMoment,
): Promise<string> {
  const cutoff = new Date(moment.nowMs - STALE_AFTER_MS);
  const maintained = await findMaintained(sql, moment);
  const planned = `CASE WHEN id = ANY($${values.push(maintained)}::text[]) THEN 'maintenance' END`;
  const offline = (state: string) => rankSql(state, `coalesce(problem.handling, ${planned})`);
  const checks = PROBLEM_STATES.map(
    (state) => `CASE WHEN "checkCounts"[${rankOf(state) + 1}] > coalesce(problem.${state}, 0)
      THEN ${rank(state)} END`,
  );
  const collectors = `CASE WHEN "collectorsFailing" > ${UNCONFIGURED}
    THEN 'collector-failing' ELSE 'needs-setup' END`;
  const statuses = Object.entries(STATUS_HEALTH).map(
    ([status, state]) =>
      `WHEN '${status}' THEN ${OFFLINE_STATES.includes(state) ? offline(`'${state}'`) : rank(state)}`,
  );
  const handled = PROBLEM_STATES.map(
    (state) => `count(*) FILTER (WHERE kind = 'check' AND state = '${state}') AS ${state}`,
  );
  return `(SELECT "Node".*, CASE ${statusSql({ staleBefore: `$${values.push(cutoff)}` })}
      WHEN 'live' THEN least(problem.worst, ${checks.join()},
        CASE WHEN "collectorsFailing" > 0 THEN ${rankSql(collectors, planned)} END,
        CASE WHEN ${IS_SKEWED} THEN ${rankSql("'clock-skew'", planned)} END,
        CASE WHEN "checkCounts"[${rankOf('pending') + 1}] > 0 AND "checkCounts"[${rankOf('ok') + 1}] = 0
          THEN ${rank('pending')} ELSE ${rank('healthy')} END)
      WHEN 'stale' THEN ${offline(`CASE WHEN problem."isDown" THEN 'down' ELSE 'no-data' END`)}
      ${statuses.join(' ')} END AS health
    FROM "Node" FULL JOIN (
      SELECT "nodeId", min(${rankSql('state', 'handling')}) FILTER (WHERE kind <> 'node') AS worst,
        bool_or(kind = 'node' AND state = 'critical') AS "isDown",
        min(handling) FILTER (WHERE kind = 'node') AS handling, ${handled.join()}
      FROM ${NODE_PROBLEMS} one GROUP BY 1) problem ON problem."nodeId" = "Node".id
    WHERE coalesce(id, '') <> '' OFFSET 0) "Node"`;
}

/** The IDs of all nodes, by their health: the worst first, and then by name. */
export async function findNodesByHealth(
  sql: Sql,
  moment: HealthMoment,
): Promise<(Health & { readonly ids: readonly string[] })[]> {
  const values: SqlValue[] = [];
  const nodes = await rankedNodesSql(sql, values, moment);
  const { rows } = await sql.query<{ health: number; ids: string[] }>(
    `SELECT health, jsonb_agg(id ORDER BY name, id) AS ids FROM ${nodes} GROUP BY 1 ORDER BY 1`,
    values,
  );
  return rows.map(({ health, ids }) => ({ ...healthOfRank(health), ids }));
}
