import { WEEK_HOURS, weekOf } from '@/common/metrics/series/week-roll-ups';
import type { Database, SqlValue } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { expireLegacyChunks } from './legacy-chunks';
import { HOUR_MS } from './open-samples';
import { findFirstTime, findSurplus, type Tier } from './size-limit';

/** Time and size limits. Disk usage is proportional to retention. */
export interface RetentionLimit {
  readonly ageMsMax: number;
  /** Above this, the oldest data is deleted regardless of age. Default: unlimited. */
  readonly sizeBytesMax?: number | undefined;
}

export interface Retention {
  /** Samples as collected; 0.2 to 1 byte each. Default: 7 days. */
  readonly samples: RetentionLimit;
  /**
   * Hourly roll-ups, about 7 bytes each. They expire in whole weeks, up to a week late. Default:
   * 400 days, for year-over-year comparisons.
   */
  readonly rollUps: RetentionLimit;
}

const DAY_MS = 24 * HOUR_MS;

export const DEFAULT_RETENTION: Retention = {
  samples: { ageMsMax: 7 * DAY_MS },
  rollUps: { ageMsMax: 400 * DAY_MS },
};

const SAMPLES: Tier = { table: 'SampleGroup', key: 'group', time: 'hour', hours: 1 };
const ROLL_UPS: Tier = { table: 'SampleWeek', key: 'seriesId', time: 'week', hours: WEEK_HOURS };

/** Rows per statement, to limit how long the connection is held. */
const ROWS_AT_ONCE = 2_000;

/**
 * Deletes expired sample hours and roll-up weeks, and enforces the size limits.
 * @returns the end of the last deleted sample hour, or 0
 */
export async function expireSamples(
  database: Database,
  nowMs: number,
  { samples, rollUps }: Retention,
): Promise<number> {
  const hour = Math.floor((nowMs - samples.ageMsMax) / HOUR_MS);
  const week = weekOf(Math.floor((nowMs - rollUps.ageMsMax) / HOUR_MS));
  const byAge = await deleteBefore(database, SAMPLES, hour, samples.ageMsMax);
  await deleteBefore(database, ROLL_UPS, week, rollUps.ageMsMax);
  await expireLegacyChunks(database, hour, samples.ageMsMax);
  const bySize = await shrink(database, SAMPLES, samples.sizeBytesMax);
  await shrink(database, ROLL_UPS, rollUps.sizeBytesMax);
  // Samples with a future date say nothing about the start of the others.
  const past = bySize.filter((deleted) => deleted * HOUR_MS <= nowMs);
  return Math.max(byAge, ...past.map((deleted) => deleted + 1)) * HOUR_MS;
}

/** The start of raw samples under a size limit, or 0. Older data has only roll-ups. */
export async function sizeCutMs(database: Database, { samples }: Retention): Promise<number> {
  if (samples.sizeBytesMax === undefined) return 0;
  return ((await findFirstTime(database, SAMPLES)) ?? 0) * HOUR_MS;
}

/**
 * @param ageMsMax keeps rows that are younger by running time
 * @returns the hour or week after the last deleted one, or 0
 */
async function deleteBefore(
  database: Database,
  tier: Tier,
  before: number,
  ageMsMax: number,
): Promise<number> {
  const { table, time, hours } = tier;
  const start = `to_timestamp("${time}" * 3600.0 * ${hours})`;
  const isExpired = `"${time}" < $1 AND NOT ${isRetained(start, ageMsMax + hours * HOUR_MS)}`;
  const { rows } = await database.query<{ last: number | null }>(
    `SELECT max("${time}") AS last FROM "${table}" WHERE ${isExpired}`,
    [before],
  );
  await deleteWhere(database, tier, isExpired, before);
  return (rows[0]?.last ?? -1) + 1;
}

/** @returns the deleted hours or weeks */
async function shrink(database: Database, tier: Tier, sizeBytesMax = Infinity): Promise<number[]> {
  const surplus = sizeBytesMax === Infinity ? [] : await findSurplus(database, tier, sizeBytesMax);
  if (surplus.length > 0)
    await deleteWhere(database, tier, `"${tier.time}" = ANY($1::int4[])`, surplus);
  return surplus;
}

async function deleteWhere(
  database: Database,
  { table, key, time }: Tier,
  condition: string,
  value: SqlValue,
): Promise<void> {
  for (let affected = ROWS_AT_ONCE; affected === ROWS_AT_ONCE;) {
    ({ affected } = await database.query(
      `DELETE FROM "${table}" WHERE ("${key}", "${time}") IN (
         SELECT "${key}", "${time}" FROM "${table}" WHERE ${condition} ORDER BY "${time}" LIMIT $2
       )`,
      [value, ROWS_AT_ONCE],
    ));
  }
}
