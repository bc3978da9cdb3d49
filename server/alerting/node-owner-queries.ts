import type { MessageIncident } from '@/common/alerting/alert-message';
import type { Sql } from '@/server/db/database';

/** Adds the owner and note of its node to each change. */
export async function withNodeOwners(
  sql: Sql,
  incidents: readonly MessageIncident[],
): Promise<readonly MessageIncident[]> {
  const nodeIds = incidents.flatMap(({ changes }) => changes.flatMap(({ nodeId }) => nodeId ?? []));
  if (nodeIds.length === 0) return incidents;
  const { rows } = await sql.query<{ id: string; owner: string; note: string }>(
    `SELECT id, owner, note FROM "Node" WHERE id = ANY($1::text[]) AND owner || note <> ''`,
    [[...new Set(nodeIds)]],
  );
  const fields = new Map(
    rows.map(({ id, owner, note }) => [
      id,
      { ...(owner !== '' && { nodeOwner: owner }), ...(note !== '' && { nodeNote: note }) },
    ]),
  );
  return incidents.map((incident) => ({
    ...incident,
    changes: incident.changes.map((change) => ({ ...change, ...fields.get(change.nodeId ?? '') })),
  }));
}
