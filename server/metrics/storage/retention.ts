import { WEEK_HOURS, weekOf } from '@/common/metrics/series/week-roll-ups';
import type { Database } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { expireLegacyChunks } from './legacy-chunks';
import { HOUR_MS } from './open-samples';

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

const SAMPLES = { table: 'SampleGroup', key: 'group', time: 'hour', hours: 1 } as const;
const ROLL_UPS = { table: 'SampleWeek', key: 'seriesId', time: 'week', hours: WEEK_HOURS } as const;

type Tier = typeof SAMPLES | typeof ROLL_UPS;

/** Rows per statement, to limit how long the connection is held. */
const ROWS_AT_ONCE = 2_000;

/** Hours or weeks measured per statement. */
const TIMES_AT_ONCE = 12;

/** Per-row overhead: the header, keys and two index entries. */
const ROW_BYTES = 80;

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
  return Math.max(byAge, bySize) * HOUR_MS;
}

/** The start of raw samples under a size limit, or 0. Older data has only roll-ups. */
export async function sizeCutMs(database: Database, { samples }: Retention): Promise<number> {
  if (samples.sizeBytesMax === undefined) return 0;
  const { first } = await timesOf(database, SAMPLES);
  return (first ?? 0) * HOUR_MS;
}

/**
 * @param ageMsMax keeps rows that are younger by running time; omitted for a size limit
 * @returns the hour or week after the last deleted one, or 0
 */
async function deleteBefore(
  database: Database,
  { table, key, time, hours }: Tier,
  before: number,
  ageMsMax?: number,
): Promise<number> {
  const start = `to_timestamp("${time}" * 3600.0 * ${hours})`;
  const isKept = ageMsMax === undefined ? 'false' : isRetained(start, ageMsMax + hours * HOUR_MS);
  const isExpired = `"${time}" < $1 AND NOT ${isKept}`;
  const { rows } = await database.query<{ last: number | null }>(
    `SELECT max("${time}") AS last FROM "${table}" WHERE ${isExpired}`,
    [before],
  );
  for (let affected = ROWS_AT_ONCE; affected === ROWS_AT_ONCE; ) {
    ({ affected } = await database.query(
      `DELETE FROM "${table}" WHERE ("${key}", "${time}") IN (
         SELECT "${key}", "${time}" FROM "${table}" WHERE ${isExpired} ORDER BY "${time}" LIMIT $2
       )`,
      [before, ROWS_AT_ONCE],
    ));
  }
  return (rows[0]?.last ?? -1) + 1;
}

/** Like `deleteBefore`, until the rest fits. Always keeps the newest hour or week. */
async function shrink(database: Database, tier: Tier, sizeBytesMax = Infinity): Promise<number> {
  if (sizeBytesMax === Infinity) return 0;
  const { table, time } = tier;
  const { first, last } = await timesOf(database, tier);
  if (first === null || last === null) return 0;
  let sizeBytes = 0;
  for (let end = last + 1; end > first; end -= TIMES_AT_ONCE) {
    const { rows } = await database.query<{ time: number; bytes: number }>(
      `SELECT "${time}" AS time, sum(octet_length(data) + $3)::float8 AS bytes FROM "${table}"
       WHERE "${time}" >= $1 AND "${time}" < $2 GROUP BY "${time}" ORDER BY "${time}" DESC`,
      [end - TIMES_AT_ONCE, end, ROW_BYTES],
    );
    for (const row of rows) {
      sizeBytes += row.bytes;
      if (sizeBytes <= sizeBytesMax || row.time === last) continue;
      return deleteBefore(database, tier, row.time + 1);
    }
  }
  return 0;
}

async function timesOf(database: Database, { table, time }: Tier) {
  const { rows } = await database.query<{ first: number | null; last: number | null }>(
    `SELECT min("${time}") AS first, max("${time}") AS last FROM "${table}"`,
  );
  return rows[0] ?? { first: null, last: null };
}
