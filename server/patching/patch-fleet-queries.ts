import { STALE_AFTER_MS } from '@/common/fleet/node';
import { frozenBy } from '@/common/packs/rollout-policy';
import type { RoleMembership } from '@/common/patching/patch-order';
import type { PendingNode } from '@/common/patching/patch-run';
import { findSwitch } from '@/server/compliance/switch-store';
import type { Sql } from '@/server/db/database';
import { isDefinedRoleSql } from '@/server/db/document-sql';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';
import { readPolicy } from '@/server/packs/rollouts/rollout-store';

/** Why no host may start now, if so. */
export async function findHold(sql: Sql, nowMs: number): Promise<string | undefined> {
  const { pause } = await findSwitch(sql);
  if (pause !== null) return `Changes are paused by ${pause.by}: ${pause.reason}`;
  const frozen = frozenBy(await readPolicy(sql), nowMs);
  return frozen && `Changes are ${frozen}`;
}

/** A drained member does not count as live, because a rule or a retirement may have drained it. */
export async function findMemberships(sql: Sql, nowMs: number): Promise<readonly RoleMembership[]> {
  const { rows } = await sql.query<RoleMembership>(
    `SELECT doc.key AS role, node.id AS "nodeId", node.name, doc.json -> 'needs' AS needs,
       doc.json ->> 'health' AS health,
       ${isLiveSql({ node: 'node', staleBefore: '$1' })} AND doc.json -> 'isDraining' IS NULL AS "isLive"
     FROM "NodeDocument" doc JOIN "Node" node ON node.id = doc."nodeId"
     WHERE ${isDefinedRoleSql('doc')} AND node.admission = 'active'
     ORDER BY doc.key, node.name`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}

export interface GeneratorNode {
  readonly id: string;
  readonly name: string;
  readonly capabilities: readonly string[] | null;
  /** It has been offline for long enough to be reported as such. */
  readonly isGone: boolean;
}

/** The nodes that generate files. */
export async function findGeneratorNodes(sql: Sql): Promise<readonly GeneratorNode[]> {
  const { rows } = await sql.query<GeneratorNode>(
    `SELECT id, name, capabilities, "silentToldAt" IS NOT NULL AS "isGone" FROM "Node"
     WHERE admission = 'active' AND id IN (SELECT "nodeId" FROM "NodeRule"
       WHERE split_part(rules, '.', 2) = 'generators' AND state <> 'not-eligible')
     ORDER BY name, id`,
  );
  return rows;
}

export type ReportedUpdates = Omit<PendingNode, 'listAgeMs'>;

/** The nodes that report updates, those with security updates first. */
export async function findPendingNodes(
  sql: Sql,
  nodeIds: readonly string[],
): Promise<readonly ReportedUpdates[]> {
  const { rows } = await sql.query<ReportedUpdates>(
    `SELECT id AS "nodeId", name, "agentVersion",
       CASE WHEN jsonb_typeof(updates.facts -> 'updates') = 'array'
         THEN jsonb_array_length(updates.facts -> 'updates') END AS pending,
       coalesce(jsonb_array_length(jsonb_path_query_array(updates.facts,
         '$.updates[*] ? (@.security == true).name')), 0) AS security,
       coalesce(updates.facts ->> 'uncertainty', '') AS uncertainty,
       coalesce(updates.facts -> 'held_security', '[]') AS held,
       coalesce(updates.facts -> 'reboot_required' = 'true', false)
         OR coalesce(reboot.facts -> 'reasons' <> '[]', false) AS "needsReboot"
     FROM "Node"
     LEFT JOIN "NodeCollector" updates ON updates."nodeId" = id AND updates.collector = 'package_updates'
     LEFT JOIN "NodeCollector" reboot ON reboot."nodeId" = id AND reboot.collector = 'reboot'
       AND reboot.state = 'ok'
     WHERE id = ANY($1::text[]) ORDER BY security DESC, pending DESC NULLS LAST, name, id`,
    [nodeIds],
  );
  return rows;
}

/** The names of each node's pending updates. */
export async function findPendingNames(
  sql: Sql,
  nodeIds: readonly string[],
  isSecurityOnly: boolean,
): Promise<Map<string, readonly string[]>> {
  const { rows } = await sql.query<{ nodeId: string; names: string[] }>(
    `SELECT "nodeId", jsonb_path_query_array(facts, $2::text::jsonpath) AS names FROM "NodeCollector"
     WHERE collector = 'package_updates' AND "nodeId" = ANY($1::text[]) AND facts IS NOT NULL`,
    [nodeIds, `$.updates[*]${isSecurityOnly ? ' ? (@.security == true)' : ''}.name`],
  );
  return new Map(rows.map(({ nodeId, names }) => [nodeId, names]));
}

/** Those of the packages that at least one of the nodes reports as installed. */
export async function findInstalledNames(
  sql: Sql,
  nodeIds: readonly string[],
  names: readonly string[],
): Promise<readonly string[]> {
  const { rows } = await sql.query<{ name: string }>(
    `SELECT DISTINCT name FROM "NodeCollector",
       jsonb_array_elements_text(jsonb_path_query_array(facts, '$.installed[*]')) line,
       split_part(split_part(line, ' ', 1), ':', 1) name
     WHERE collector = 'packages' AND "nodeId" = ANY($1::text[]) AND name = ANY($2::text[])`,
    [nodeIds, names],
  );
  return rows.map(({ name }) => name);
}

/** The series that hold the age of the nodes' package lists. */
export async function findListAgeSeries(sql: Sql, nodeIds: readonly string[]) {
  const { rows } = await sql.query<{ id: number; nodeId: string }>(
    `SELECT id, "nodeId" FROM "Series"
     WHERE "nodeId" = ANY($1::text[]) AND metric = 'package_updates.list_age_seconds'`,
    [nodeIds],
  );
  return rows;
}
