import { randomBytes } from 'node:crypto';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { Heartbeat } from '@/common/monitoring/monitor-state';
import type { MonitorStatus } from '@/common/monitoring/monitor-view';
import type { Sql } from '@/server/db/database';

/** Roles on the status page are tracked like monitors, but their checks raise the alerts. */
export const ROLE_PREFIX = 'role:';
const EVENTS_MAX = 2_000;

export interface StoredMonitor {
  readonly name: string;
  readonly status: MonitorStatus;
  readonly token: string;
}

export async function findMonitors(sql: Sql): Promise<Map<string, StoredMonitor>> {
  const { rows } = await sql.query<StoredMonitor>('SELECT name, status, token FROM "Monitor"');
  return new Map(rows.map((row) => [row.name, row]));
}

interface FailingMonitor extends Omit<StoredMonitor, 'token'> {
  readonly failedAt: Date | null;
}

/** Includes recovered monitors whose reported failure is still held. */
export async function findFailingMonitors(sql: Sql): Promise<readonly FailingMonitor[]> {
  const { rows } = await sql.query<FailingMonitor>(
    `SELECT name, status, "failedAt" FROM "Monitor"
     WHERE (status ->> 'state' IN ('critical', 'warning', 'unknown')
       OR (status ->> 'state' = 'ok' AND "failedAt" IS NOT NULL)) AND NOT starts_with(name, $1)
     ORDER BY name`,
    [ROLE_PREFIX],
  );
  return rows;
}

export async function saveMonitorStatus(
  sql: Sql,
  name: string,
  status: MonitorStatus,
  events: readonly CheckSpan[],
): Promise<void> {
  await sql.query(
    `INSERT INTO "Monitor" (name, status, token) VALUES ($1, $2::jsonb, $3)
     ON CONFLICT (name) DO UPDATE SET status = excluded.status`,
    [name, JSON.stringify(status), randomBytes(24).toString('base64url')],
  );
  for (const { fromMs, state } of events) {
    await sql.query(
      `INSERT INTO "MonitorEvent" (name, at, state) VALUES ($1, $2, $3)
       ON CONFLICT (name, at) DO UPDATE SET state = excluded.state`,
      [name, new Date(fromMs), state],
    );
  }
  if (events.length === 0) return;
  await sql.query(
    `DELETE FROM "MonitorEvent" WHERE name = $1 AND at <= (
       SELECT at FROM "MonitorEvent" WHERE name = $1 ORDER BY at DESC OFFSET ${EVENTS_MAX} LIMIT 1)`,
    [name],
  );
}

export async function deleteMonitors(sql: Sql, names: readonly string[]): Promise<void> {
  await sql.query('DELETE FROM "Monitor" WHERE name = ANY($1::text[])', [names]);
}

/** State changes by monitor, oldest first. */
export async function findMonitorSpans(
  sql: Sql,
  names: readonly string[],
): Promise<Map<string, readonly CheckSpan[]>> {
  const { rows } = await sql.query<{ name: string; spans: CheckSpan[] }>(
    `SELECT name, json_agg(json_build_object('fromMs', extract(epoch FROM at) * 1000, 'state', state)
                           ORDER BY at) AS spans
     FROM "MonitorEvent" WHERE name = ANY($1::text[]) GROUP BY name`,
    [names],
  );
  return new Map(rows.map(({ name, spans }) => [name, spans]));
}

/** @returns whether the previous heartbeat was a failure; undefined for an unknown token */
export async function saveHeartbeat(
  sql: Sql,
  token: string,
  { atMs, isFailure }: Heartbeat,
): Promise<boolean | undefined> {
  const { rows } = await sql.query<{ pingFailed: boolean }>(
    `UPDATE "Monitor" monitor SET "pingAt" = $2, "pingFailed" = $3,
       "failedAt" = CASE WHEN $3 THEN $2::timestamptz ELSE monitor."failedAt" END,
       "failureRecorded" = monitor."failureRecorded" AND NOT $3
     FROM "Monitor" previous WHERE monitor.token = $1 AND previous.name = monitor.name
     RETURNING previous."pingFailed"`,
    [token, new Date(atMs), isFailure],
  );
  return rows[0]?.pingFailed;
}

/** Stored apart from the latest heartbeat, so that a success cannot overwrite it. */
export interface ReportedFailure {
  readonly name: string;
  readonly failedAt: Date;
  readonly failureRecorded: boolean;
}

export async function findReportedFailures(sql: Sql): Promise<Map<string, ReportedFailure>> {
  const { rows } = await sql.query<ReportedFailure>(
    'SELECT name, "failedAt", "failureRecorded" FROM "Monitor" WHERE "failedAt" IS NOT NULL',
  );
  return new Map(rows.map((row) => [row.name, row]));
}

export async function markFailureRecorded(
  sql: Sql,
  { name, failedAt }: ReportedFailure,
): Promise<void> {
  await sql.query(
    'UPDATE "Monitor" SET "failureRecorded" = true WHERE name = $1 AND "failedAt" = $2',
    [name, failedAt],
  );
}

export async function releaseFailure(sql: Sql, { name, failedAt }: ReportedFailure): Promise<void> {
  await sql.query('UPDATE "Monitor" SET "failedAt" = NULL WHERE name = $1 AND "failedAt" = $2', [
    name,
    failedAt,
  ]);
}

export async function findHeartbeats(sql: Sql): Promise<Map<string, Heartbeat>> {
  const { rows } = await sql.query<{ name: string; pingAt: Date; pingFailed: boolean }>(
    'SELECT name, "pingAt", "pingFailed" FROM "Monitor" WHERE "pingAt" IS NOT NULL',
  );
  return new Map(
    rows.map((row) => [row.name, { atMs: row.pingAt.getTime(), isFailure: row.pingFailed }]),
  );
}
