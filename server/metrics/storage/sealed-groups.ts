import { GROUP } from '@/common/metrics/series/group-codec';
import { SeriesGroup } from '@/common/metrics/series/series-group';
import type { Sql } from '@/server/db/database';
import { joinBytes } from './joined-bytes';
import { keyRanges } from './key-ranges';
import { HOUR_MS } from './open-samples';
import type { DamageReport } from './sealed-samples';

/** One hour of a series group, ready to write. */
export interface GroupHour {
  readonly group: number;
  /** Since the epoch. */
  readonly hour: number;
  readonly series: SeriesGroup;
}

interface GroupHours {
  readonly groups: readonly number[];
  readonly first: number;
  readonly end: number;
}

interface GroupRow {
  readonly group: number;
  readonly hour: number;
  readonly data: Uint8Array;
}

const WRITE_LOCK = 7_140_231;

/** Serialises read-modify-write access to sealed data. */
export async function lockSealed(sql: Sql): Promise<void> {
  await sql.query('SELECT pg_advisory_xact_lock($1)', [WRITE_LOCK]);
}

/** Reads the sealed hours from `first` to before `end`. Damaged chunks are reported and skipped. */
export async function readGroups(
  sql: Sql,
  { groups, first, end }: GroupHours,
  onDamage: DamageReport,
): Promise<GroupHour[]> {
  const { rows } = await sql.query<GroupRow>(
    `SELECT "group", hour, data FROM ${keyRanges('SampleGroup', 'group', 'hour')}`,
    [groups, first, end - 1],
  );
  return rows.map(({ group, hour, data }) => {
    try {
      return { group, hour, series: new SeriesGroup(data) };
    } catch (error) {
      onDamage({ seriesId: group * GROUP, startMs: hour * HOUR_MS, error });
      return { group, hour, series: new SeriesGroup() };
    }
  });
}

/**
 * Replaces these hours, deleting groups without series.
 * @returns the sample bytes written
 */
export async function writeGroups(sql: Sql, hours: readonly GroupHour[]): Promise<number> {
  const empty = hours.filter(({ series }) => series.isEmpty);
  const full = hours.filter(({ series }) => !series.isEmpty);
  if (empty.length > 0) {
    await sql.query(
      `DELETE FROM "SampleGroup" g USING unnest($1::int[], $2::int[]) AS e("group", hour)
       WHERE g."group" = e."group" AND g.hour = e.hour`,
      keysOf(empty),
    );
  }
  if (full.length === 0) return 0;
  const { bytes, starts, lengths } = joinBytes(full.map(({ series }) => series.pack()));
  await sql.query(
    `INSERT INTO "SampleGroup" ("group", hour, data)
     SELECT g."group", g.hour, substring($5::bytea FROM g.start FOR g.length)
     FROM unnest($1::int[], $2::int[], $3::int[], $4::int[]) AS g("group", hour, start, length)
     ON CONFLICT ("group", hour) DO UPDATE SET data = excluded.data`,
    [...keysOf(full), starts, lengths, bytes],
  );
  return bytes.length;
}

function keysOf(hours: readonly GroupHour[]): [groups: number[], hours: number[]] {
  return [hours.map(({ group }) => group), hours.map(({ hour }) => hour)];
}
