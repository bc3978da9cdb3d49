import { HOUR_MS } from '@/common/base/duration';
import type { Sql } from '@/server/db/database';

/**
 * One row for each offset between the server's running time and its clock, with the last date that
 * was assigned under it. Every restart and clock step may begin another offset.
 */
const PREFIX = 'clock/';
const OFFSETS_MAX = 1_000;

/** Records that the clock showed `wallMs` at `runningMs`, and may keep pace for another hour. */
export async function saveClockReading(sql: Sql, wallMs: number, runningMs: number): Promise<void> {
  // Rounded, so that quick restarts share a row. Rounding up keeps data longer.
  const offsetMs = Math.ceil((runningMs - wallMs) / HOUR_MS) * HOUR_MS;
  const toMs = (Math.ceil(wallMs / HOUR_MS) + 1) * HOUR_MS;
  const { rows } = await sql.query(
    `SELECT FROM "JobState" WHERE job = $1 AND (state->>'toMs')::float8 >= $2`,
    [PREFIX + offsetMs, toMs],
  );
  if (rows.length > 0) return;
  await sql.query(
    `INSERT INTO "JobState" (job, state) VALUES ($1, $2::text::jsonb)
     ON CONFLICT (job) DO UPDATE SET state = excluded.state`,
    [PREFIX + offsetMs, JSON.stringify({ offsetMs, toMs })],
  );
}

/** Deletes the offsets above the limit that were used longest ago. */
export async function trimClockReadings(sql: Sql): Promise<void> {
  await sql.query(
    `DELETE FROM "JobState" WHERE job IN (
       SELECT job FROM "JobState" WHERE job LIKE '${PREFIX}%'
       ORDER BY (state->>'toMs')::float8 + (state->>'offsetMs')::float8 DESC OFFSET ${OFFSETS_MAX})`,
  );
}

/**
 * An SQL condition that every expiry must exclude: the clock showed the row's date within the last
 * `retentionMs` of running time. Downtime looks like a corrected clock, so neither ages data.
 * @param at an SQL expression of type timestamptz
 */
export function isRetained(at: string, retentionMs: number): string {
  return `(${at} <@ ANY(ARRAY(
    SELECT tstzrange(to_timestamp(first / 1000), to_timestamp(last / 1000), '[]')
    FROM "JobState" retention, "JobState" clock, LATERAL (
      SELECT (clock.state->>'toMs')::float8 AS last,
        coalesce((retention.state->>'runningMs')::float8, 0) - (${retentionMs})
          - (clock.state->>'offsetMs')::float8 AS first) retained
    WHERE retention.job = 'retention' AND clock.job LIKE '${PREFIX}%' AND first <= last)))`;
}

/**
 * An SQL expression that orders dates by when the clock last showed them, in milliseconds.
 * @param dateMs an SQL expression
 */
export function storedAtMs(dateMs: string): string {
  return `(${dateMs} + coalesce((
    SELECT max((state->>'offsetMs')::float8) FROM "JobState"
    WHERE job LIKE '${PREFIX}%' AND (state->>'toMs')::float8 >= ${dateMs}), 0))`;
}
