import { randomBytes } from 'node:crypto';
import type { CheckState } from '@/common/base/check-state';
import { DAY_MS } from '@/common/base/duration';
import { storable } from '@/common/base/text';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { Heartbeat } from '@/common/monitoring/monitor-state';
import type { MonitorStatus } from '@/common/monitoring/monitor-view';
import type { Sql } from '@/server/db/database';
import type { MonitorModel } from '@/server/db/generated/models';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { appendedProbesSql } from './recent-probe-store';

/** Roles are tracked like monitors, but their checks raise the alerts. */
export const ROLE_PREFIX = 'role:';
const EVENTS_MAX = 20_000;
/** Enough for thirteen monthly reports. */
export const EVENT_RETENTION_MS = 400 * DAY_MS;

export interface StoredMonitor {
  readonly name: string;
  readonly status: MonitorStatus;
  readonly token: string;
  /** The hashes of its latest files. */
  readonly versions: readonly string[];
  /** It was migrated from 0.2.0 or earlier, which did not read a job's output. */
  readonly predatesOutputGuess: boolean;
}

export async function findMonitors(
  sql: Sql,
  names?: readonly string[],
): Promise<Map<string, StoredMonitor>> {
  const { rows } = await sql.query<StoredMonitor>(
    'SELECT name, status, token, versions, "predatesOutputGuess" FROM "Monitor" WHERE $1::text[] IS NULL OR name = ANY($1)',
    [names ?? null],
  );
  return new Map(rows.map((row) => [row.name, row]));
}

type TokenOwner = Pick<StoredMonitor, 'name' | 'predatesOutputGuess'>;

export async function findTokenOwner(sql: Sql, token: string): Promise<TokenOwner | undefined> {
  const { rows } = await sql.query<TokenOwner>(
    'SELECT name, "predatesOutputGuess" FROM "Monitor" WHERE token = $1',
    [token],
  );
  return rows[0];
}

/** Current states by name. An expired status is stale. */
export async function findMonitorStates(sql: Sql, nowMs: number): Promise<Map<string, CheckState>> {
  const { rows } = await sql.query<{ name: string; state: CheckState }>(
    `SELECT name, CASE WHEN (status -> 'expiresMs')::float8 < $1 THEN 'stale' ELSE status ->> 'state' END AS state
     FROM "Monitor"`,
    [nowMs],
  );
  return new Map(rows.map(({ name, state }) => [name, state]));
}

interface FailingMonitor extends Pick<StoredMonitor, 'name' | 'status'> {
  readonly failedAt: Date | null;
  readonly pingFailed: boolean;
  readonly failureMessage: string;
}

/** Includes recovered monitors that are flapping or whose reported failure is still held. */
export async function findFailingMonitors(sql: Sql): Promise<readonly FailingMonitor[]> {
  const { rows } = await sql.query<FailingMonitor>(
    `SELECT name, status, "failedAt", "pingFailed", "failureMessage" FROM "Monitor"
     WHERE (status ->> 'state' IN ('critical', 'warning', 'unknown') OR status ->> 'isFlapping' = 'true'
       OR (status ->> 'state' = 'ok' AND "failedAt" IS NOT NULL)) AND NOT starts_with(name, $1)
     ORDER BY name`,
    [ROLE_PREFIX],
  );
  return rows;
}

export interface MonitorEvent extends CheckSpan {
  readonly name: string;
  readonly output: string;
}

export async function saveMonitorStatuses(
  sql: Sql,
  statuses: ReadonlyMap<string, MonitorStatus>,
  versions: ReadonlyMap<string, readonly string[]> = new Map(),
): Promise<void> {
  const rows = [...statuses].map(([name, status]) => ({
    name,
    status,
    token: randomBytes(24).toString('base64url'),
    versions: versions.get(name) ?? [],
  }));
  await sql.query(
    `INSERT INTO "Monitor" (name, status, token, versions)
     SELECT * FROM jsonb_to_recordset($1::jsonb)
       AS given (name text, status jsonb, token text, versions text[])
     ON CONFLICT (name) DO UPDATE SET status = excluded.status, versions = excluded.versions`,
    [storableJson(rows)],
  );
}

/** Also expires the older events of these monitors, except the one that gives the initial state. */
export async function saveMonitorEvents(sql: Sql, events: readonly MonitorEvent[]): Promise<void> {
  const [first] = events;
  if (first === undefined) return;
  const distinct = new Map(
    events.map((event) => [
      `${event.name} ${event.fromMs}`,
      { ...event, at: new Date(event.fromMs) },
    ]),
  );
  await sql.query(
    `INSERT INTO "MonitorEvent" (name, at, state, output)
     SELECT * FROM jsonb_to_recordset($1::jsonb) AS given (name text, at timestamptz, state text, output text)
     ON CONFLICT (name, at) DO UPDATE SET state = excluded.state, output = excluded.output`,
    [storableJson([...distinct.values()])],
  );
  await sql.query(
    `WITH oldest AS MATERIALIZED (
       SELECT changed, GREATEST(
         (SELECT max(at) FROM "MonitorEvent" WHERE name = changed AND at < $2),
         (SELECT at FROM "MonitorEvent" WHERE name = changed ORDER BY at DESC OFFSET ${EVENTS_MAX - 1} LIMIT 1)
       ) AS retained FROM unnest($1::text[]) AS changed)
     DELETE FROM "MonitorEvent" USING oldest WHERE name = changed AND at < retained
       AND NOT (at < $2 AND ${isRetained('at', EVENT_RETENTION_MS)})`,
    [events.map(({ name }) => name), new Date(first.fromMs - EVENT_RETENTION_MS)],
  );
}

/** One title that PostgreSQL cannot store must not fail the whole batch. */
export function storableJson(rows: readonly object[]): string {
  return JSON.stringify(rows, (_, value: unknown) =>
    typeof value === 'string' ? storable(value) : value,
  );
}

export async function deleteMonitors(sql: Sql, names: readonly string[]): Promise<void> {
  await sql.query('DELETE FROM "Monitor" WHERE name = ANY($1::text[])', [names]);
}

/** The outputs of the changes at these times. */
export async function findOutputs(
  sql: Sql,
  name: string,
  timesMs: readonly number[],
): Promise<Map<number, string>> {
  const { rows } = await sql.query<{ at: Date; output: string }>(
    'SELECT at, output FROM "MonitorEvent" WHERE name = $1 AND at = ANY($2::text[]::timestamptz[])',
    [name, timesMs.map((atMs) => new Date(atMs).toISOString())],
  );
  return new Map(rows.map(({ at, output }) => [at.getTime(), output]));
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

/**
 * When these monitors were created: the time of their first state. Omits those whose first states
 * may have expired, so that the time without them counts as missing.
 */
export async function findCreationTimes(
  sql: Sql,
  names: readonly string[],
  nowMs: number,
): Promise<Map<string, number>> {
  const { rows } = await sql.query<{ name: string; at: Date }>(
    `SELECT name, min(at) AS at FROM "MonitorEvent" WHERE name = ANY($1::text[])
     GROUP BY name HAVING count(*) < ${EVENTS_MAX} AND min(at) >= $2`,
    [names, new Date(nowMs - EVENT_RETENTION_MS)],
  );
  return new Map(rows.map(({ name, at }) => [name, at.getTime()]));
}

/** The heartbeat in `$2` and `$3` as a recent probe. A start from before a pause does not count. */
const RECEIVED = `jsonb_build_array(jsonb_build_array(
  round(extract(epoch FROM $2::timestamptz) * 1000), CASE WHEN $3 THEN 'critical' ELSE 'ok' END,
  CASE WHEN extract(epoch FROM monitor."startedAt") * 1000 >= (monitor.status ->> 'activeMs')::numeric
    THEN greatest(0, round(extract(epoch FROM $2::timestamptz - monitor."startedAt") * 1000)) END))`;

/** @returns whether the previous heartbeat was a failure; undefined for an unknown token */
export async function saveHeartbeat(
  sql: Sql,
  token: string,
  { atMs, isFailure, message = '' }: Heartbeat,
): Promise<boolean | undefined> {
  const { rows } = await sql.query<{ pingFailed: boolean }>(
    `UPDATE "Monitor" monitor SET "pingAt" = $2, "pingFailed" = $3, "startedAt" = NULL,
       "failureMessage" = CASE WHEN $3 THEN $4 ELSE monitor."failureMessage" END,
       "failedAt" = CASE WHEN $3 THEN $2::timestamptz ELSE monitor."failedAt" END,
       "failureRecorded" = monitor."failureRecorded" AND NOT $3,
       "recentProbes" = ${appendedProbesSql(RECEIVED)}
     FROM "Monitor" previous WHERE monitor.token = $1 AND previous.name = monitor.name
     RETURNING previous."pingFailed"`,
    [token, new Date(atMs), isFailure, storable(message)],
  );
  return rows[0]?.pingFailed;
}

/**
 * Keeps an earlier start, or a job that crashes and restarts would never be overdue.
 * @param atMs null only looks up the token
 * @returns whether the token is known
 */
export async function saveStart(sql: Sql, token: string, atMs: number | null): Promise<boolean> {
  const { rows } = await sql.query(
    `UPDATE "Monitor" SET "startedAt" = CASE
       WHEN extract(epoch FROM "startedAt") * 1000 >= (status ->> 'activeMs')::numeric THEN "startedAt"
       ELSE $2::timestamptz END
     WHERE token = $1 RETURNING name`,
    [token, atMs === null ? null : new Date(atMs)],
  );
  return rows.length > 0;
}

/** When the jobs that have not reported an outcome yet started. */
export async function findStarts(sql: Sql): Promise<Map<string, number>> {
  const { rows } = await sql.query<{ name: string; startedAt: Date }>(
    'SELECT name, "startedAt" FROM "Monitor" WHERE "startedAt" IS NOT NULL',
  );
  return new Map(rows.map(({ name, startedAt }) => [name, startedAt.getTime()]));
}

/** Stored apart from the latest heartbeat, so that a success cannot overwrite it. */
export interface ReportedFailure
  extends Pick<MonitorModel, 'name' | 'failureRecorded' | 'failureMessage'> {
  readonly failedAt: Date;
}

export async function findReportedFailures(sql: Sql): Promise<Map<string, ReportedFailure>> {
  const { rows } = await sql.query<ReportedFailure>(
    'SELECT name, "failedAt", "failureRecorded", "failureMessage" FROM "Monitor" WHERE "failedAt" IS NOT NULL',
  );
  return new Map(rows.map((row) => [row.name, row]));
}

export async function markFailureRecorded(
  sql: Sql,
  { name, failedAt }: ReportedFailure,
): Promise<void> {
  const data = { failureRecorded: true };
  await sql.prisma.monitor.updateMany({ where: { name, failedAt }, data });
}

export async function releaseFailure(sql: Sql, { name, failedAt }: ReportedFailure): Promise<void> {
  await sql.prisma.monitor.updateMany({ where: { name, failedAt }, data: { failedAt: null } });
}

export async function findHeartbeats(sql: Sql): Promise<Map<string, Heartbeat>> {
  const { rows } = await sql.query<{ name: string; at: Date; isFailure: boolean; message: string }>(
    `SELECT name, "pingAt" AS at, "pingFailed" AS "isFailure", "failureMessage" AS message
     FROM "Monitor" WHERE "pingAt" IS NOT NULL`,
  );
  return new Map(rows.map(({ name, at, ...rest }) => [name, { atMs: at.getTime(), ...rest }]));
}

export async function findMonitorNames(sql: Sql): Promise<string[]> {
  const { rows } = await sql.query<{ name: string }>(
    'SELECT name FROM "Monitor" WHERE NOT starts_with(name, $1)',
    [ROLE_PREFIX],
  );
  return rows.map(({ name }) => name);
}
