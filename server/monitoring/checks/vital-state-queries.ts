import type { VitalState } from '@/common/monitoring/check-view';
import type { Sql } from '@/server/db/database';

const VITALS = {
  'linux.cpu': 'cpu',
  'linux.memory': 'memory',
  'linux.disks': 'disk',
  'windows.cpu': 'cpu',
  'windows.memory': 'memory',
  'windows.disks': 'disk',
} as const;

/**
 * Vitals beyond their node's effective thresholds, including results that are not confirmed yet.
 * The disk is the node's fullest mount, which is the one that its bar shows.
 */
export async function findVitalStates(sql: Sql): Promise<VitalState[]> {
  const { rows } = await sql.query<Omit<VitalState, 'vital'> & { check: keyof typeof VITALS }>(
    `SELECT * FROM (
       SELECT c."nodeId", c."check", CASE WHEN c.items -> 0 IS NULL THEN COALESCE(c."softState", c.state)
         ELSE (SELECT COALESCE(item -> 'soft' ->> 'state', item ->> 'state')
           FROM jsonb_array_elements(c.items) item WHERE item ->> 'name' = n."diskMount" LIMIT 1)
         END AS state
       FROM "NodeCheck" c JOIN "Node" n ON n.id = c."nodeId"
       WHERE c."check" = ANY($1::text[]) AND c.applies
         AND (c.state <> 'ok' OR c."softState" IS NOT NULL)
     ) vitals WHERE state IN ('warning', 'critical')`,
    [Object.keys(VITALS)],
  );
  return rows.map(({ check, ...row }) => ({ ...row, vital: VITALS[check] }));
}
