import type { DriftedRule } from '@/common/alerting/incident';
import { RECORDING_DELAY_MS } from '@/common/fleet/host-difference';
import { withTitles } from '@/server/compliance/rule-title-queries';
import type { Sql } from '@/server/db/database';

const BEFORE_MS = 30 * 60_000;
const RULES_MAX = 10;
/** A widespread incident rarely has a node-specific cause. */
const NODES_MAX = 100;

type Row = Omit<DriftedRule, 'atMs'> & { readonly at: Date };

/**
 * A first audit is no change. Generators are omitted, because they follow the cluster's state and
 * so fail after an outage.
 */
const DRIFTED = `SELECT * FROM (
    SELECT DISTINCT ON (event."nodeId", event.rules, event.rule) event."nodeId",
      node.name AS "nodeName", event.rules, event.rule, event.at, event.text,
      coalesce(present.state = 'drifted', false) AS "isFailing"
    FROM "RuleEvent" event JOIN "Node" node ON node.id = event."nodeId"
    LEFT JOIN "NodeRule" present
      ON (present."nodeId", present.rules, present.rule) = (event."nodeId", event.rules, event.rule)
    WHERE event."nodeId" = ANY($1::text[]) AND event.at BETWEEN $2 AND $4
      AND event."from" IN ('compliant', 'fixed') AND event."to" = 'drifted'
      AND event.rules NOT LIKE '%.generators.%'
      AND NOT EXISTS (SELECT FROM "RuleEvent" later
        WHERE (later."nodeId", later.rules, later.rule) = (event."nodeId", event.rules, event.rule)
          AND later.at > event.at AND later.at < $3 AND later."to" IN ('compliant', 'fixed'))
    ORDER BY event."nodeId", event.rules, event.rule, event.at
  ) drift ORDER BY at DESC LIMIT ${RULES_MAX}`;

/** The rules that stopped passing on these nodes before a problem's start, and had not recovered. */
export async function findDriftedRules(
  sql: Sql,
  nodeIds: readonly string[],
  startMs: number,
): Promise<DriftedRule[]> {
  if (nodeIds.length === 0) return [];
  const { rows } = await sql.query<Row>(DRIFTED, [
    [...new Set(nodeIds)].slice(0, NODES_MAX),
    new Date(startMs - BEFORE_MS),
    new Date(startMs),
    new Date(startMs + RECORDING_DELAY_MS),
  ]);
  return withTitles(
    sql,
    rows.map(({ at, ...row }) => ({ ...row, atMs: at.getTime() })),
  );
}
