import type { Sql } from '@/server/db/database';

/** A detected service that cannot be fully monitored on some nodes. */
export interface PendingSetup {
  readonly pack: string;
  readonly nodeNames: readonly string[];
  readonly sinceMs: number;
  /** From the node that has waited longest. */
  readonly reason: string;
  readonly fix: string;
}

const ACTIVE_COLLECTORS = `"NodeCollector" own
  JOIN "Node" node ON node.id = own."nodeId" AND node.admission = 'active'`;

/**
 * Only the collector of a detected service has the fact `limited` or `problem`. One that worked
 * before is left to the check `system.collectors`.
 */
export async function findPendingSetups(sql: Sql): Promise<readonly PendingSetup[]> {
  const { rows } = await sql.query<PendingSetup>(
    `WITH waiting AS (
       SELECT status->>'pack' AS pack, node.name, collector, status, (status->>'sinceMs')::float8 AS since
       FROM ${ACTIVE_COLLECTORS}
       WHERE own.state = 'missing-configuration' AND own.facts ?| ARRAY['limited', 'problem']
         AND NOT EXISTS (SELECT FROM "NodeCheck" outage
           WHERE outage."nodeId" = node.id AND outage."check" = 'system.collectors'
             AND outage.items @> jsonb_build_array(jsonb_build_object('name', collector)))
     )
     SELECT pack, array_agg(DISTINCT name) AS "nodeNames", min(since) AS "sinceMs",
       (array_agg(status->>'reason' ORDER BY since, collector))[1] AS reason,
       (array_agg(status->>'fix' ORDER BY since, collector))[1] AS fix
     FROM waiting GROUP BY pack ORDER BY pack`,
  );
  return rows;
}

/** `undecided` while a collector of the pack is starting or failing, or its service is down. */
export async function findSetupOutcome(
  sql: Sql,
  pack: string,
): Promise<'undecided' | 'working' | 'absent'> {
  const { rows } = await sql.query<{ isUndecided: boolean | null; isWorking: boolean | null }>(
    `SELECT bool_or(own.state IN ('pending', 'error', 'missing-configuration')
         OR own.state = 'ok' AND own.facts->>'problem' <> '') AS "isUndecided",
       bool_or(own.state = 'ok') AS "isWorking"
     FROM ${ACTIVE_COLLECTORS} WHERE status->>'pack' = $1`,
    [pack],
  );
  if (rows[0]?.isUndecided) return 'undecided';
  return rows[0]?.isWorking ? 'working' : 'absent';
}
