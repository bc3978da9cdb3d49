import type { VitalState } from '@/common/monitoring/check-view';
import type { Sql } from '@/server/db/database';

const VITALS = { 'linux.cpu': 'cpu', 'linux.memory': 'memory', 'linux.disks': 'disk' } as const;

/** Vitals beyond their node's effective thresholds, including results that are not confirmed yet. */
export async function findVitalStates(sql: Sql): Promise<VitalState[]> {
  const { rows } = await sql.query<Omit<VitalState, 'vital'> & { check: keyof typeof VITALS }>(
    `SELECT "nodeId", "check", COALESCE("softState", state) AS state FROM "NodeCheck"
     WHERE "check" = ANY($1::text[]) AND applies
       AND COALESCE("softState", state) IN ('warning', 'critical')`,
    [Object.keys(VITALS)],
  );
  return rows.map(({ check, ...row }) => ({ ...row, vital: VITALS[check] }));
}
