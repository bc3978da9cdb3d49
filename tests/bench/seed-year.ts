import { HOUR_MS } from '@/common/metrics/series/roll-up';
import {
  firstHourOf,
  packRollUps,
  type RollUps,
  WEEK_HOURS,
  weekOf,
} from '@/common/metrics/series/week-roll-ups';
import type { Database } from '@/server/db/database';
import { joinBytes } from '@/server/metrics/storage/joined-bytes';
import { fleetValue, SERIES_PER_AGENT, seriesOf } from './fleet/fleet-values';

/** Nodes that share the same data, since generating a year for each of a hundred takes minutes. */
const ALIKE = 20;
/** For an agent that reports every ten seconds. */
const SAMPLES_PER_HOUR = 360;

/**
 * Seeds the retained data of the past year for fifty series per node.
 * @returns the number of series-hours
 */
export async function seedYear(database: Database, nowMs: number): Promise<number> {
  const series = Array.from({ length: SERIES_PER_AGENT }, (_, slot) => seriesOf(slot));
  await database.query(
    `INSERT INTO "Series" ("nodeId", key, metric, labels, path, unit, kind, help)
     SELECT n.id, s.metric, s.metric, '{}', s.metric, 'percent', 'gauge', ''
     FROM "Node" n, unnest($1::text[]) AS s(metric) ORDER BY n.id, s.metric`,
    [series.map(({ metric }) => metric)],
  );
  const { rows } = await database.query<{ id: number; node: number; slot: number }>(
    `SELECT s.id, dense_rank() OVER (ORDER BY "nodeId")::int - 1 AS node,
       array_position($1::text[], metric) - 1 AS slot
     FROM "Series" s WHERE metric = ANY($1::text[])`,
    [series.map(({ metric }) => metric)],
  );
  const last = Math.floor(nowMs / HOUR_MS) - 1;
  for (let week = weekOf(last - 365 * 24); week <= weekOf(last); week++) {
    const length = Math.min(WEEK_HOURS, last + 1 - firstHourOf(week));
    const hours = Float64Array.from({ length }, (_, index) => firstHourOf(week) + index);
    const packed = joinBytes(
      Array.from({ length: ALIKE * SERIES_PER_AGENT }, (_, place) =>
        packRollUps(madeUp(hours, Math.floor(place / SERIES_PER_AGENT), place % SERIES_PER_AGENT)),
      ),
    );
    const placeOf = ({ node, slot }: (typeof rows)[number]) =>
      (node % ALIKE) * SERIES_PER_AGENT + slot;
    await database.query(
      `INSERT INTO "SampleWeek" ("seriesId", week, data)
       SELECT w.id, $1, substring($5::bytea FROM w.start FOR w.length)
       FROM unnest($2::int[], $3::int[], $4::int[]) AS w(id, start, length)`,
      [
        week,
        rows.map(({ id }) => id),
        rows.map((row) => packed.starts[placeOf(row)] ?? 0),
        rows.map((row) => packed.lengths[placeOf(row)] ?? 0),
        packed.bytes,
      ],
    );
  }
  for (const table of ['Series', 'SampleWeek']) await database.query(`VACUUM (ANALYZE) "${table}"`);
  return rows.length * 365 * 24;
}

function madeUp(hours: Float64Array, node: number, slot: number): RollUps {
  const means = hours.map((hour) => fleetValue(node, slot, hour * HOUR_MS));
  const tenth = (value: number) => Math.round(value * 10) / 10;
  return {
    hours,
    min: means.map((mean, index) => tenth(mean - (index % 7))),
    max: means.map((mean, index) => tenth(mean + (index % 11))),
    sum: means.map((mean) => tenth(mean * SAMPLES_PER_HOUR)),
    count: hours.map(() => SAMPLES_PER_HOUR),
    last: means.map(tenth),
  };
}
