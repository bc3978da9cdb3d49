import {
  FLEET_IS_PAUSED,
  IS_WAIVED,
  LEGACY_IS_WAIVED,
  LEGACY_WAITS_FOR_TURN,
  WAITS_FOR_DRAIN,
  WAITS_FOR_TURN,
} from '@/common/compliance/compliance';
import type { OutstandingStep } from '@/common/compliance/convergence';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import {
  type CheckHealth,
  checkSignals,
  type HealthSignal,
} from '@/common/monitoring/health-signals';
import type { OutstandingReport } from '@/common/packs/node-convergence';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import { type ObservedNode, RANK_OF_NO_RESULT } from '@/common/packs/rollout-progress';
import type { Sql } from '@/server/db/database';
import { checkDefinitionSql } from '@/server/db/document-sql';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT, isGone, isLiveSql } from '@/server/fleet/nodes/status-sql';
import { unsupportedText } from '../status/problem-text';
import { findUnsupportedSettings } from '../status/unsupported-setting-queries';
import { definedRolesSql, findClientNodes, type ObservedRole } from './client-queries';
import { type ConvergenceGate, convergenceSignals } from './convergence-signals';
import { clientRoleSignals, roleSignal } from './service-signals';

export interface Observed {
  readonly scope: string;
  /** Defaults to all nodes of the scope. */
  readonly nodeIds?: readonly string[] | null;
  /** Earlier drift is ignored. */
  readonly sinceMs: number;
  readonly nowMs: number;
  readonly gate?: ConvergenceGate;
}

/** A node with the reports from which `ServiceWatch` derives further signals. */
export interface ReportingNode extends ObservedNode {
  readonly steps: readonly OutstandingStep[];
  readonly definedRoles: readonly ObservedRole[];
}

/** The grace period for a generator that is waiting for its first collector values. */
const FIRST_VALUES_MS = 60_000;

/** Node status, in an order that spreads the first waves across the fleet. */
export async function observeNodes(sql: Sql, asked: Observed): Promise<readonly ReportingNode[]> {
  const { scope, nodeIds = null, nowMs } = asked;
  const { rows } = await sql.query<
    Omit<ReportingNode, 'groups' | 'signs' | 'steps' | 'roles'> & {
      memberOf: string[];
      zone: string;
      outstanding: OutstandingReport | null;
    }
  >(
    `SELECT "Node".id AS "nodeId", name, "memberOf", ${ZONE_OF_NODE} AS zone,
       COALESCE(taken.revision, 0) AS revision, COALESCE(taken.refused, 0) AS refused,
       COALESCE(taken.reason, '') AS refusal, taken.outstanding,
       ${definedRolesSql('"Node".id')} AS "definedRoles",
       CASE WHEN ${isLiveSql({ staleBefore: '$2' })} THEN 'here'
            WHEN "lastReportAt" IS NULL OR "silentToldAt" IS NOT NULL OR ${isGone('dead')}
              OR ${isGone('left')} THEN 'gone'
            ELSE 'unsure' END AS presence
     FROM "Node" LEFT JOIN "NodePacks" taken ON taken."nodeId" = "Node".id AND taken.scope = $1
     WHERE admission = 'active' AND ${HAS_AGENT} AND ($1 = $4 OR $1 = $5 || ${ZONE_OF_NODE})
       AND ($3::text[] IS NULL OR "Node".id = ANY($3::text[]))
     ORDER BY md5("Node".id)`,
    [scope, new Date(nowMs - STALE_AFTER_MS), nodeIds, GLOBAL_SCOPE, scopeOfZone('')],
  );
  const signs = new Map<string, HealthSignal[]>(rows.map(({ nodeId }) => [nodeId, []]));
  const found = [...(await findCheckSignals(sql, nodeIds)), ...(await findRuleSignals(sql, asked))];
  for (const { nodeId, ...sign } of found) signs.get(nodeId)?.push(sign);
  const unsupported = await findUnsupportedSettings(sql, scope);
  // A revision that changes no host cannot harm a client.
  const isHarmless = asked.gate?.packs.size === 0;
  const clients = isHarmless ? undefined : await findClientNodes(sql, nodeIds, nowMs);
  return rows.map(({ memberOf, zone, outstanding, ...node }) => ({
    ...node,
    groups: new Set([...memberOf, scopeOfZone(zone)]),
    steps: outstanding?.steps ?? [],
    roles: Object.fromEntries(
      node.definedRoles.map(({ id, health }) => [id, health === 'passing']),
    ),
    signs: [
      ...(signs.get(node.nodeId) ?? []),
      ...(unsupported.get(node.nodeId) ?? []).map(unsupportedSignal),
      ...convergenceSignals(outstanding, asked.gate),
      ...node.definedRoles.map(roleSignal),
      ...(clients?.get(node.nodeId) ?? []).flatMap(clientRoleSignals),
    ],
  }));
}

function unsupportedSignal(setting: string): HealthSignal {
  return { key: `unsupported:${setting}`, rank: 0, isSure: true, text: unsupportedText([setting]) };
}

type NodeSignal = HealthSignal & { readonly nodeId: string };

/** The checks and items that fail or may fail. */
async function findCheckSignals(
  sql: Sql,
  nodeIds: readonly string[] | null,
): Promise<NodeSignal[]> {
  const { rows } = await sql.query<CheckHealth & { nodeId: string }>(
    `SELECT "nodeId", "check" AS id, state, output, items,
       ${checkDefinitionSql("json->'traits'", '"NodeCheck"')} AS traits,
       CASE WHEN "softState" IS NOT NULL THEN jsonb_build_object('state', "softState") END AS soft
     FROM "NodeCheck" WHERE applies AND (rank <= ${RANK_OF_NO_RESULT} OR "softState" IS NOT NULL)
       AND ($1::text[] IS NULL OR "nodeId" = ANY($1::text[]))`,
    [nodeIds],
  );
  return rows.flatMap(({ nodeId, ...check }) =>
    checkSignals(check)
      .filter(({ rank }) => rank <= RANK_OF_NO_RESULT)
      .map((signal) => ({ ...signal, nodeId })),
  );
}

const reportedSql = (field: string): string => `(
  SELECT reported ->> '${field}' FROM "NodeDocument" file, jsonb_array_elements(file.json -> 'rules') AS reported
  WHERE file."nodeId" = rule."nodeId" AND file.kind = 'rules' AND file.key = rule.rules
    AND reported ->> 'name' = rule.rule LIMIT 1)`;

/** The last reported reason why recent drift was not remediated. */
const REASON = `CASE WHEN rule.state = 'drifted' AND event.at > $2 THEN ${reportedSql('reason')} END`;

/** From the same report as the rule's state, because the outstanding steps arrive separately. */
const IS_DEPENDENT = `CASE WHEN rule.state = 'error' THEN ${reportedSql('isDependent')} END IS NOT NULL`;

/**
 * The rules that cannot be satisfied, have drifted from compliance or are about to change their
 * node. Findings of a new rule are expected and not blamed on the revision. A generator with a
 * missing template value does count, because it writes nothing. An event can arrive before the
 * state, so drift counts only if both show it.
 */
async function findRuleSignals(sql: Sql, asked: Observed): Promise<readonly NodeSignal[]> {
  const { nodeIds = null, sinceMs, nowMs } = asked;
  const { rows } = await sql.query<NodeSignal & { readonly isDependent: boolean }>(
    `SELECT rule."nodeId", 'rule:' || rule.rules || '.' || rule.rule AS key,
       CASE rule.state WHEN 'error' THEN 0 WHEN 'drifted' THEN 1 ELSE 2 END AS rank,
       NOT "isAhead" AND (rule.state <> 'unknown' OR rule.since < $3) AS "isSure", "isAhead",
       ${IS_DEPENDENT} AS "isDependent",
       'the rule “' || rule.rule || '” of ' || rule.rules || CASE WHEN "isAhead" THEN ': ' || left(why.reason, 300)
         ELSE CASE rule.state WHEN 'error' THEN ' fails: ' WHEN 'drifted' THEN ' has drifted: '
           ELSE ' writes nothing: ' END || COALESCE(event.text, '') END AS text
     FROM "NodeRule" rule LEFT JOIN LATERAL (
       SELECT text, "from", "to", at FROM "RuleEvent" event
       WHERE event.rules = rule.rules AND event.rule = rule.rule AND event."nodeId" = rule."nodeId"
       ORDER BY at DESC, id DESC LIMIT 1) event ON true
       CROSS JOIN LATERAL (SELECT COALESCE(${REASON}, '') AS reason) why
       CROSS JOIN LATERAL (SELECT why.reason IN ($4, $7, $9) OR starts_with(why.reason, $5) AS "isAhead") ahead
     WHERE ($1::text[] IS NULL OR rule."nodeId" = ANY($1::text[])) AND (rule.state = 'error' OR "isAhead"
       OR (rule.state = 'unknown' AND split_part(rule.rules, '.', 2) = 'generators')
       OR (rule.state = 'drifted' AND event."to" = 'drifted'
         AND event."from" IN ('compliant', 'fixed') AND event.at > $2
         AND NOT starts_with(why.reason, $6) AND NOT starts_with(why.reason, $8)))`,
    [
      nodeIds,
      new Date(sinceMs),
      new Date(nowMs - FIRST_VALUES_MS),
      WAITS_FOR_TURN,
      FLEET_IS_PAUSED,
      IS_WAIVED,
      LEGACY_WAITS_FOR_TURN,
      LEGACY_IS_WAIVED,
      WAITS_FOR_DRAIN,
    ],
  );
  return rows;
}
