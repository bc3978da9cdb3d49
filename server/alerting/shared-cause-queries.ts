import type { Condition } from '@/common/alerting/alert';
import { CHANGE_LABELS, changeCauses } from '@/common/alerting/engine/cause';
import type { Sql } from '@/server/db/database';
import { isDefinedRoleSql } from '@/server/db/document-sql';
import { findClientIds } from '@/server/monitoring/roles/service-client-store';

/** A problem within this time after a change may have been caused by it. */
const AFTER_MS = 600_000;
const CHANGES_MAX = 1_000;
/** Maximum roles in an incident's cause. */
const ROLES_MAX = 3;

interface Change {
  readonly nodeId: string;
  readonly kind: string;
  readonly at: Date;
}

interface RoleCheck {
  readonly nodeId: string;
  readonly check: string;
  readonly role: string;
}

/**
 * Adds possible shared causes to check conditions: a node change in the preceding ten minutes, and
 * the roles that use the check. Near-simultaneous changes of one kind count as one. Changes to new
 * nodes are ignored. A failed service also gets its clients.
 */
export async function withCauses(
  sql: Sql,
  conditions: readonly Condition[],
): Promise<readonly Condition[]> {
  if (conditions.length === 0) return conditions;
  const nodeIds = [...new Set(conditions.flatMap(({ nodeId }) => nodeId ?? []))];
  const firstMs = Math.min(...conditions.map(({ sinceMs }) => sinceMs));
  const changes = await findChanges(sql, nodeIds, firstMs - AFTER_MS);
  const roles = await findRoles(sql, nodeIds);
  const clients = await findClientIds(
    sql,
    conditions.flatMap((one) => roleOf(one) ?? []),
  );
  return conditions.map((bare) => {
    const clientIds = clients.get(roleOf(bare) ?? '');
    const condition = clientIds === undefined ? bare : { ...bare, clientIds };
    const { nodeId, check, sinceMs } = condition;
    const change = changes.find((one) => {
      const agoMs = sinceMs - one.at.getTime();
      return one.nodeId === nodeId && agoMs >= 0 && agoMs <= AFTER_MS;
    });
    const own = roles.filter((one) => one.nodeId === nodeId && one.check === check);
    const causes = [
      ...(change === undefined ? [] : changeCauses(change.kind, change.at.getTime())),
      ...own.slice(0, ROLES_MAX).map(({ role }) => `role:${role}`),
    ];
    return causes.length === 0 ? condition : { ...condition, causes };
  });
}

/** The detected role whose availability the check reports. */
function roleOf({ traits }: Condition): string | undefined {
  return traits?.service && `${traits.service}.service`;
}

/** The newest first. */
async function findChanges(sql: Sql, nodeIds: readonly string[], sinceMs: number) {
  const { rows } = await sql.query<Change>(
    `SELECT entry."nodeId", entry.kind, entry.at
     FROM "TimelineEntry" entry JOIN "Node" node ON node.id = entry."nodeId"
     WHERE entry."nodeId" = ANY($1::text[]) AND entry.kind = ANY($2::text[]) AND entry.at >= $3
       AND entry.at > node."enrolledAt" + interval '10 minutes'
     ORDER BY entry.at DESC LIMIT ${CHANGES_MAX}`,
    [nodeIds, Object.keys(CHANGE_LABELS), new Date(sinceMs)],
  );
  return rows;
}

async function findRoles(sql: Sql, nodeIds: readonly string[]) {
  const { rows } = await sql.query<RoleCheck>(
    `SELECT doc."nodeId", looked."check", doc.key AS role
     FROM "NodeDocument" doc,
       jsonb_array_elements_text(coalesce(doc.json->'checks', '[]')) AS looked("check")
     WHERE doc."nodeId" = ANY($1::text[]) AND ${isDefinedRoleSql('doc')}
     ORDER BY doc.key`,
    [nodeIds],
  );
  return rows;
}
