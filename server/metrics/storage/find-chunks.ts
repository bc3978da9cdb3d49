import type { Sql } from '@/server/db/database';
import { HOUR_MS } from './open-samples';
import type { SealedCache } from './sealed-cache';
import { type DamageReport, readChunks, type SealedChunk } from './sealed-samples';

/** Larger queries cover long ranges and are unlikely to repeat, so they are not cached. */
const CHUNKS_HELD_AT_ONCE = 20_000;

/** Chunks per statement, to limit how long the embedded database is blocked. */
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
 * Sealed chunks of the hours overlapping [fromMs, toMs), ordered per series as in `readChunks`.
 * Uses the cache where possible.
 */
export async function findChunks(
  { seriesIds, fromMs, toMs }: SealedQuery,
  { database, cache, onDamage }: ChunkReaderDeps,
): Promise<SealedChunk[]> {
  const first = Math.floor(fromMs / HOUR_MS);
  const end = Math.ceil(toMs / HOUR_MS);
  const hours = Math.max(1, end - first);
  const isHeld = hours * seriesIds.length <= CHUNKS_HELD_AT_ONCE;
  // The cache iterates over every hour, and without series their number is unbounded.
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
