import type { Condition } from '@/common/alerting/alert';
import { declaredTraits } from '@/common/alerting/condition-meaning';
import { type StoppedUnit, stoppedUnitsOf } from '@/common/alerting/stopped-units';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { Sql } from '@/server/db/database';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';

const NODES_MAX = 20;
const UNITS_MAX = 5;

/**
 * The units that an alert's open problems declare, and that are not running. Only current facts
 * count: those of a reporting node whose collector works.
 */
export async function findStoppedUnits(
  sql: Sql,
  conditions: readonly Condition[],
  nowMs: number,
): Promise<StoppedUnit[]> {
  const declared = conditions.flatMap((condition) => {
    const { nodeId, severity } = condition;
    const { units = [] } = declaredTraits(condition);
    return nodeId === null || severity === 'ok' ? [] : units.map((unit) => ({ nodeId, unit }));
  });
  const byNode = Map.groupBy(declared, ({ nodeId }) => nodeId);
  if (byNode.size === 0) return [];
  const { rows } = await sql.query<{ nodeId: string; nodeName: string; facts: unknown }>(
    `SELECT n.id AS "nodeId", n.name AS "nodeName", c.facts
     FROM "NodeCollector" c JOIN "Node" n ON n.id = c."nodeId"
     WHERE c."nodeId" = ANY($1::text[]) AND c.collector = 'systemd_units' AND c.state = 'ok'
       AND ${isLiveSql({ node: 'n', staleBefore: '$2' })} ORDER BY n.name`,
    [[...byNode.keys()].slice(0, NODES_MAX), new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows
    .flatMap(({ facts, ...node }) => {
      const units = byNode.get(node.nodeId)?.map(({ unit }) => unit) ?? [];
      return stoppedUnitsOf(facts, units).map((unit) => ({ ...node, ...unit }));
    })
    .slice(0, UNITS_MAX);
}
