import { type MaintenanceTest, maintenanceAt } from '@/common/alerting/engine/node-maintenance';
import type { Sql } from '@/server/db/database';
import { findNodeRoles } from '@/server/fleet/nodes/document-store';
import { findSilences } from './silence-store';

/** Finds which nodes are in maintenance. */
export async function findMaintenance(sql: Sql, nowMs: number): Promise<MaintenanceTest> {
  const silences = await findSilences(sql, nowMs, 'maintenance');
  return maintenanceAt(silences, await findNodeRoles(sql, silences), nowMs);
}
