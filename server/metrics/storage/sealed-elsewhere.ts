import { NO_SAMPLES, type Samples } from '@/common/metrics/series/samples';
import type { Database } from '@/server/db/database';
import { dueChunks, stretches } from './due-chunks';
import type { OpenChunk } from './open-chunk';
import type { OpenSamples } from './open-samples';
import { type DamageReport, readSealed } from './sealed-samples';

export interface SealedElsewhereDeps {
  readonly open: OpenSamples;
  readonly database: Database;
  readonly onDamage: DamageReport;
}

/**
 * Releases samples before `hour` that another server has sealed, only if both time and value match.
 * Samples committed during its seal, and corrections of sealed ones, stay open until they are
 * sealed.
 */
export async function releaseSealed(hour: number, deps: SealedElsewhereDeps): Promise<void> {
  const due = dueChunks(deps.open, hour);
  for (const [first, last] of stretches(due)) await releaseHour(due.slice(first, last), deps);
}

async function releaseHour(
  chunks: readonly OpenChunk[],
  { open, database, onDamage }: SealedElsewhereDeps,
): Promise<void> {
  const counts = chunks.map(({ count }) => count);
  const seriesIds = chunks.map(({ seriesId }) => seriesId);
  const first = chunks[0]?.hour ?? 0;
  const sealed = await readSealed(database, { seriesIds, first, end: first + 1 }, onDamage);
  const others = seriesIds.filter((id) => !sealed.has(id));
  const deleted = await deletedSeries(database, others);
  for (const [place, chunk] of chunks.entries()) {
    const count = counts[place] ?? 0;
    const isSealed = deleted.has(chunk.seriesId)
      ? () => true
      : sameIn(sealed.get(chunk.seriesId) ?? NO_SAMPLES, chunk.read(), count);
    open.release(chunk, count, isSealed);
  }
}

/** Whether a timestamp's latest value among the first `count` samples matches the sealed one. */
function sameIn(
  { times, values }: Samples,
  open: Samples,
  count: number,
): (atMs: number) => boolean {
  const sealed = new Map<number, number | undefined>();
  for (const [index, atMs] of times.entries()) sealed.set(atMs, values[index]);
  const holding = new Map<number, number | undefined>();
  for (let index = 0; index < count; index++) {
    holding.set(open.times[index] as number, open.values[index]);
  }
  return (atMs) => sealed.has(atMs) && Object.is(sealed.get(atMs), holding.get(atMs));
}

/** Deleted series, whose samples will never be sealed. */
async function deletedSeries(
  database: Database,
  seriesIds: readonly number[],
): Promise<ReadonlySet<number>> {
  if (seriesIds.length === 0) return new Set();
  const { rows } = await database.query<{ id: number }>(
    `SELECT s.id FROM unnest($1::int[]) AS s(id)
     WHERE NOT EXISTS (SELECT FROM "Series" known WHERE known.id = s.id)`,
    [seriesIds],
  );
  return new Set(rows.map(({ id }) => id));
}
