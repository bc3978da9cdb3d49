import { DAY_MS } from '@/common/base/duration';
import type { MonitorLabel } from '@/common/monitoring/monitor-label';
import type { Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

/** How long a rollback can restore a monitor's URL, history and secrets. */
export const REMOVED_RETENTION_MS = 30 * DAY_MS;

export interface RemovedMonitor {
  readonly name: string;
  readonly token: string;
  readonly about: MonitorLabel | null;
  readonly versions: readonly string[];
}

/** Most recently removed first. */
export async function findRemovedMonitors(
  sql: Sql,
  names?: readonly string[],
): Promise<readonly RemovedMonitor[]> {
  const { rows } = await sql.query<RemovedMonitor>(
    `SELECT name, token, status -> 'about' AS about, versions FROM "RemovedMonitor"
     WHERE $1::text[] IS NULL OR name = ANY($1) ORDER BY "removedAt" DESC`,
    [names ?? null],
  );
  return rows;
}

/** Moves monitors with their history out of the tables that alerts, reports and heartbeats use. */
export async function archiveMonitors(
  sql: Sql,
  names: readonly string[],
  nowMs: number,
): Promise<void> {
  await sql.query(
    `WITH removed AS (DELETE FROM "Monitor" WHERE name = ANY($1::text[]) RETURNING *)
     INSERT INTO "RemovedMonitor" (token, name, "removedAt", status, versions, "pingAt", "recentProbes", "predatesOutputGuess", events)
     SELECT token, name, $2, status, versions, "pingAt", "recentProbes", "predatesOutputGuess", (
       SELECT coalesce(jsonb_agg(jsonb_build_object(
         'at', event.at, 'state', event.state, 'output', event.output)), '[]')
       FROM "MonitorEvent" event WHERE event.name = removed.name)
     FROM removed`,
    [names, new Date(nowMs)],
  );
}

export async function restoreMonitors(sql: Sql, tokens: readonly string[]): Promise<void> {
  await sql.query(
    `WITH restored AS (DELETE FROM "RemovedMonitor" WHERE token = ANY($1::text[]) RETURNING *),
     monitors AS (
       INSERT INTO "Monitor" (name, status, token, versions, "pingAt", "recentProbes", "predatesOutputGuess")
       SELECT name, status, token, versions, "pingAt", "recentProbes", "predatesOutputGuess" FROM restored)
     INSERT INTO "MonitorEvent" (name, at, state, output)
     SELECT name, event.* FROM restored,
       jsonb_to_recordset(events) AS event (at timestamptz, state text, output text)`,
    [tokens],
  );
}

export async function deleteRemovedMonitors(sql: Sql, beforeMs: number): Promise<void> {
  const isKept = isRetained('"removedAt"', REMOVED_RETENTION_MS);
  await sql.query(`DELETE FROM "RemovedMonitor" WHERE "removedAt" < $1 AND NOT ${isKept}`, [
    new Date(beforeMs),
  ]);
}
