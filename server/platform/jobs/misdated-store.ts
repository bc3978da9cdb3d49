import { z } from 'zod';
import type { Sql } from '@/server/db/database';
import { jobStateStore } from './job-state-store';

/** Dates that were assigned while the clock may have been behind. */
const misdatedRange = z.object({
  fromMs: z.number(),
  toMs: z.number(),
  /** Converts a date in the range to the retention job's `runningMs`. */
  offsetMs: z.number(),
});

type MisdatedRange = z.infer<typeof misdatedRange>;

/** Each range has its own row, so that servers need no lock. */
const PREFIX = 'misdated/';
const RANGES_MAX = 1_000;

export function saveMisdatedRange(sql: Sql, id: string, range: MisdatedRange): Promise<void> {
  return jobStateStore(PREFIX + id, misdatedRange).save(sql, range);
}

/** Deletes the earliest ranges above the limit. */
export async function trimMisdatedRanges(sql: Sql): Promise<void> {
  await sql.query(
    `DELETE FROM "JobState" WHERE job IN (
       SELECT job FROM "JobState" WHERE job LIKE '${PREFIX}%'
       ORDER BY (state->>'toMs')::float8 + (state->>'offsetMs')::float8 DESC OFFSET ${RANGES_MAX})`,
  );
}

/**
 * An SQL condition that every expiry must exclude: the row's date is in a misdated range, and the
 * server has run for less than `retentionMs` since it was written.
 * @param at an SQL expression of type timestamptz
 */
export function isMisdated(at: string, retentionMs: number): string {
  return `(${at} <@ ANY(ARRAY(
    SELECT tstzrange(to_timestamp(first / 1000), to_timestamp(last / 1000), '[]')
    FROM "JobState" retention, "JobState" misdated, LATERAL (
      SELECT (misdated.state->>'toMs')::float8 AS last, greatest(
        (misdated.state->>'fromMs')::float8,
        coalesce((retention.state->>'runningMs')::float8, 0) - (${retentionMs})
          - (misdated.state->>'offsetMs')::float8) AS first) retained
    WHERE retention.job = 'retention' AND misdated.job LIKE '${PREFIX}%' AND first <= last)))`;
}
