import { groupOf, indexInGroup } from '@/common/metrics/series/group-codec';
import { rollUp } from '@/common/metrics/series/roll-up';
import {
  mergeSamples,
  NO_SAMPLES,
  normalizeSamples,
  type Samples,
} from '@/common/metrics/series/samples';
import { SeriesGroup } from '@/common/metrics/series/series-group';
import { withoutMarkers } from '@/common/metrics/series/stale-marker';
import type { Database, Sql } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import { dueChunks, stretches } from './due-chunks';
import { takeLegacyChunks } from './legacy-chunks';
import type { OpenChunk } from './open-chunk';
import { HOUR_MS, HOUR_SAMPLES_MAX, type OpenSamples } from './open-samples';
import { type GroupHour, lockSealed, readGroups, writeGroups } from './sealed-groups';
import { type SeriesHour, writeRollUps } from './sealed-roll-ups';
import type { DamageReport } from './sealed-samples';

export interface SealDeps {
  readonly open: OpenSamples;
  readonly database: Database;
  /** Two servers that seal the same hour would undo one another's work. */
  readonly claim: Claim;
  readonly counts: SealCounts;
  /** Receives unreadable sealed chunks, which are replaced by the current data. */
  readonly onDamage: DamageReport;
  readonly signal?: AbortSignal | undefined;
}

/** Since the start of the server. */
export interface SealCounts {
  chunks: number;
  samples: number;
  sizeBytes: number;
  /** Samples dropped for exceeding HOUR_SAMPLES_MAX. */
  left: number;
}

/** An open chunk at the start of sealing: `count` samples, sorted and deduplicated. */
interface Taken {
  readonly chunk: OpenChunk;
  readonly count: number;
  readonly samples: Samples;
}

/** The result of sealing one hour. */
interface Written {
  readonly samples: number;
  readonly left: number;
  readonly sizeBytes: number;
}

/**
 * Seals open chunks before `hour`, writes their roll-ups and releases them. It merges with sealed
 * data, preferring open samples, so it is idempotent and needs no shared transaction with the
 * journal.
 * @returns the number of released chunks
 */
export async function sealBefore(hour: number, deps: SealDeps): Promise<number> {
  const due = dueChunks(deps.open, hour);
  for (const [first, last] of stretches(due)) {
    deps.signal?.throwIfAborted();
    await sealTogether(due.slice(first, last), deps);
  }
  return due.length;
}

async function sealTogether(
  chunks: readonly OpenChunk[],
  { open, database, claim, counts, onDamage }: SealDeps,
): Promise<void> {
  const taken = chunks.map(take);
  const hour = chunks[0]?.hour ?? 0;
  const written = await database.transaction(async (sql) => {
    await claim.assertHeld(sql);
    return await writeHour(sql, hour, taken, onDamage);
  });
  for (const { chunk, count } of taken) open.release(chunk, count);
  counts.left += written.left;
  counts.chunks += taken.length;
  counts.samples += written.samples;
  counts.sizeBytes += written.sizeBytes;
}

function take(chunk: OpenChunk): Taken {
  return { chunk, count: chunk.count, samples: normalizeSamples(chunk.read()) };
}

async function writeHour(
  sql: Sql,
  hour: number,
  taken: readonly Taken[],
  onDamage: DamageReport,
): Promise<Written> {
  await lockSealed(sql);
  const seriesIds = taken.map(({ chunk }) => chunk.seriesId);
  const known = await knownSeries(sql, seriesIds);
  const groups = await groupsOf(sql, hour, known, onDamage);
  const lone = await takeLegacyChunks(sql, seriesIds, hour, onDamage);
  const rollUps: SeriesHour[] = [];
  let leftOut = 0;
  for (const { chunk, samples } of taken) {
    const { seriesId } = chunk;
    const group = groups.get(groupOf(seriesId));
    // Discard the samples of series deleted meanwhile.
    if (group === undefined || !known.has(seriesId)) continue;
    const before = sealedOf(group, seriesId, onDamage);
    const sealed = mergeSamples(lone.get(seriesId) ?? NO_SAMPLES, before);
    const { kept, left } = bounded(mergeSamples(sealed, samples));
    group.series.set(indexInGroup(seriesId), kept);
    const { values } = withoutMarkers(kept);
    if (values.length > 0) rollUps.push({ seriesId, hour, ...rollUp(values) });
    leftOut += left;
  }
  const sizeBytes = await writeGroups(sql, [...groups.values()]);
  await writeRollUps(sql, rollUps, onDamage);
  await markAlive(sql, seriesIds, hour * HOUR_MS);
  const samples = rollUps.reduce((sum, { count }) => sum + count, 0);
  return { samples, left: leftOut, sizeBytes };
}

/** The series' sealed groups, or empty ones if none exist. */
async function groupsOf(
  sql: Sql,
  hour: number,
  seriesIds: ReadonlySet<number>,
  onDamage: DamageReport,
): Promise<Map<number, GroupHour>> {
  const groups = new Map<number, GroupHour>();
  for (const group of new Set([...seriesIds].map(groupOf))) {
    groups.set(group, { group, hour, series: new SeriesGroup() });
  }
  const hours = { groups: [...groups.keys()], first: hour, end: hour + 1 };
  for (const found of await readGroups(sql, hours, onDamage)) groups.set(found.group, found);
  return groups;
}

function sealedOf({ series, hour }: GroupHour, seriesId: number, onDamage: DamageReport): Samples {
  try {
    return series.get(indexInGroup(seriesId)) ?? NO_SAMPLES;
  } catch (error) {
    onDamage({ seriesId, startMs: hour * HOUR_MS, error });
    return NO_SAMPLES;
  }
}

async function knownSeries(sql: Sql, seriesIds: readonly number[]): Promise<ReadonlySet<number>> {
  const { rows } = await sql.query<{ id: number }>(
    'SELECT id FROM "Series" WHERE id = ANY($1::int[])',
    [seriesIds],
  );
  return new Set(rows.map(({ id }) => id));
}

/** Marks each series once a day, to distinguish active from ended ones. */
async function markAlive(sql: Sql, seriesIds: readonly number[], atMs: number): Promise<void> {
  await sql.query(
    'UPDATE "Series" SET "liveDay" = $2 WHERE id = ANY($1::int[]) AND "liveDay" < $2',
    [seriesIds, Math.floor(atMs / (24 * HOUR_MS))],
  );
}

/** Repeated backfill can exceed an hour's limit. The earliest samples are kept. */
function bounded({ times, values }: Samples): { kept: Samples; left: number } {
  const count = Math.min(times.length, HOUR_SAMPLES_MAX);
  const kept = { times: times.subarray(0, count), values: values.subarray(0, count) };
  return { kept, left: times.length - count };
}
