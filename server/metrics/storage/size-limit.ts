import type { Sql } from '@/server/db/database';
import { storedAtMs } from '@/server/platform/jobs/clock-reading-store';
import { HOUR_MS } from './open-samples';

/** A table whose rows each belong to one hour or week. */
export interface Tier {
  readonly table: string;
  readonly key: string;
  /** The column that counts periods of `hours`. */
  readonly time: string;
  readonly hours: number;
}

interface Period {
  readonly time: number;
  readonly bytes: number;
  readonly storedMs: number;
}

/** Hours or weeks measured per statement. */
const TIMES_AT_ONCE = 12;

/** Per-row overhead: the header, keys and two index entries. */
const ROW_BYTES = 80;

/** Data on the two sides of a longer gap may have been dated by different clocks. */
const GAP_HOURS = 24;

/**
 * The hours or weeks that exceed a size limit: those that were stored first, whatever date the
 * clock gave them. The last one always fits.
 */
export async function findSurplus(sql: Sql, tier: Tier, sizeBytesMax: number): Promise<number[]> {
  let sizeBytes = 0;
  return newestFirst(await measure(sql, tier), tier)
    .filter(({ bytes }, at) => {
      sizeBytes += bytes;
      return at > 0 && sizeBytes > sizeBytesMax;
    })
    .map(({ time }) => time);
}

/** The first hour or week with data, from a given one on. */
export async function findFirstTime(
  sql: Sql,
  { table, time }: Tier,
  from = 0,
): Promise<number | null> {
  const { rows } = await sql.query<{ first: number | null }>(
    `SELECT min("${time}") AS first FROM "${table}" WHERE "${time}" >= $1`,
    [from],
  );
  return rows[0]?.first ?? null;
}

/** Adjacent periods keep the order of their dates, so that deleting leaves no holes. */
function newestFirst(byDate: readonly Period[], { hours }: Tier): Period[] {
  const periods: Period[] = [];
  for (const period of byDate) {
    const before = periods.at(-1);
    const isAdjacent = before !== undefined && (period.time - before.time - 1) * hours < GAP_HOURS;
    periods.push(
      isAdjacent ? { ...period, storedMs: Math.max(period.storedMs, before.storedMs) } : period,
    );
  }
  return periods.sort((one, other) => other.storedMs - one.storedMs || other.time - one.time);
}

async function measure(sql: Sql, tier: Tier): Promise<Period[]> {
  const { table, time, hours } = tier;
  const periods: Period[] = [];
  let from = await findFirstTime(sql, tier);
  while (from !== null) {
    const { rows } = await sql.query<Period>(
      `SELECT time, bytes, ${storedAtMs(`time::float8 * ${hours * HOUR_MS}`)} AS "storedMs" FROM (
         SELECT "${time}" AS time, sum(octet_length(data) + $3)::float8 AS bytes FROM "${table}"
         WHERE "${time}" >= $1 AND "${time}" < $2 GROUP BY "${time}") measured
       ORDER BY time`,
      [from, from + TIMES_AT_ONCE, ROW_BYTES],
    );
    periods.push(...rows);
    from = await findFirstTime(sql, tier, from + TIMES_AT_ONCE);
  }
  return periods;
}
