import type { Sql } from '@/server/db/database';
import { HOUR_MS } from './open-samples';
import type { SealedCache } from './sealed-cache';
import { type DamageReport, readChunks, type SealedChunk } from './sealed-samples';

/** Who asks for more hours of series at once looks far back, and will not ask again soon. */
const CHUNKS_HELD_AT_ONCE = 20_000;

/** Chunks of one statement, while which others wait for the embedded database. */
const CHUNKS_AT_ONCE = 4_000;

interface SealedQuery {
  readonly seriesIds: readonly number[];
  readonly fromMs: number;
  readonly toMs: number;
}

export interface ChunkReaderDeps {
  readonly database: Sql;
  readonly cache: SealedCache;
  readonly onDamage: DamageReport;
}

/**
 * Sealed chunks of the hours that touch [fromMs, toMs), those of each series as `readChunks` has them. What
 * is in the cache does not come from the database.
 */
export async function findChunks(
  { seriesIds, fromMs, toMs }: SealedQuery,
  { database, cache, onDamage }: ChunkReaderDeps,
): Promise<SealedChunk[]> {
  const first = Math.floor(fromMs / HOUR_MS);
  const end = Math.ceil(toMs / HOUR_MS);
  const hours = Math.max(1, end - first);
  const isHeld = hours * seriesIds.length <= CHUNKS_HELD_AT_ONCE;
  // The cache goes through all hours: of no series that may be any number of them.
  const isAsked = isHeld && seriesIds.length > 0;
  const known = isAsked ? cache.find({ seriesIds, first, end }) : undefined;
  const found = known?.held ?? [];
  const ids = [...(known?.missing ?? seriesIds)];
  const atOnce = Math.max(1, Math.floor(CHUNKS_AT_ONCE / hours));
  for (let start = 0; start < ids.length; start += atOnce) {
    const some = { seriesIds: ids.slice(start, start + atOnce), first, end };
    const { version } = cache;
    const read = await readChunks(database, some, onDamage);
    if (isHeld) cache.put(some, read, version);
    for (const chunk of read) found.push(chunk);
  }
  return found;
}
