import { decodeChunk, storedChecksum } from '@/common/metrics/series/chunk-codec';
import {
  GROUP,
  groupOf,
  indexInGroup,
  isDecimalSeries,
  splitGroup,
  unpackSeries,
  unpackTimes,
} from '@/common/metrics/series/group-codec';
import { SampleBuffer } from '@/common/metrics/series/sample-buffer';
import { copyOfSamples, normalizeSamples, type Samples } from '@/common/metrics/series/samples';
import type { Sql } from '@/server/db/database';
import { keyRanges } from './key-ranges';
import { readLegacyChunks } from './legacy-chunks';
import { HOUR_MS } from './open-samples';
import type { SeriesHours } from './sealed-cache';

/** One hour of one series, compressed. */
export interface SealedChunk {
  readonly seriesId: number;
  /** When the hour began. */
  readonly startMs: number;
  /** Timestamps shared by the group. A legacy chunk contains its own. */
  readonly times?: Uint8Array;
  readonly data: Uint8Array;
  /** Set by the first successful decoding, so that a cached chunk's checksum is computed once. */
  isVerified?: boolean;
}

/** Receives each unreadable chunk, which is skipped. */
export type DamageReport = (damage: { seriesId: number; startMs: number; error: unknown }) => void;

/** Sealed samples of some hours by series. */
export async function readSealed(
  sql: Sql,
  hours: SeriesHours,
  onDamage: DamageReport,
): Promise<Map<number, Samples>> {
  const unpacker = new ChunkUnpacker(onDamage);
  const chunks = chunksBySeries(await readChunks(sql, hours, onDamage));
  return new Map(
    [...chunks].map(([id, some]) => [
      id,
      copyOfSamples(normalizeSamples(unpacker.unpack(some).all())),
    ]),
  );
}

interface GroupRow {
  readonly group: number;
  readonly hour: number;
  readonly data: Uint8Array;
}

/** Each series' chunks in time order, with legacy chunks before grouped ones. */
export async function readChunks(
  sql: Sql,
  hours: SeriesHours,
  onDamage: DamageReport,
): Promise<SealedChunk[]> {
  const { seriesIds, first, end } = hours;
  if (seriesIds.length === 0) return [];
  // Read legacy rows first, so that one migrated meanwhile is seen twice rather than missed.
  const chunks = await readLegacyChunks(sql, hours);
  const places = placesByGroup(seriesIds);
  const { rows } = await sql.query<GroupRow>(
    `SELECT "group", hour, data FROM ${keyRanges('SampleGroup', 'group', 'hour')} ORDER BY "group", hour`,
    [[...places.keys()], first, end - 1],
  );
  for (const row of rows) takeApart(row, places.get(row.group) ?? [], { chunks, onDamage });
  return chunks;
}

function placesByGroup(seriesIds: readonly number[]): Map<number, number[]> {
  const found = new Map<number, number[]>();
  for (const id of seriesIds) {
    const places = found.get(groupOf(id));
    if (places === undefined) found.set(groupOf(id), [indexInGroup(id)]);
    else places.push(indexInGroup(id));
  }
  return found;
}

function takeApart(
  { group, hour, data }: GroupRow,
  places: readonly number[],
  { chunks, onDamage }: { readonly chunks: SealedChunk[]; readonly onDamage: DamageReport },
): void {
  const startMs = hour * HOUR_MS;
  try {
    const parts = splitGroup(data);
    // Copy, because a cached view would retain the whole row. A Buffer's `slice` is a view.
    const times = new Uint8Array(parts.times);
    for (const place of places) {
      const values = parts.values[place];
      if (values === undefined || values.length === 0) continue;
      chunks.push({
        seriesId: group * GROUP + place,
        startMs,
        times,
        data: new Uint8Array(values),
        isVerified: false,
      });
    }
  } catch (error) {
    onDamage({ seriesId: group * GROUP, startMs, error });
  }
}

/** Decoded timestamp arrays cached for other series with the same timestamps. */
const TIMES_HELD = 256;

interface DecodedTimes {
  readonly bytes: Uint8Array;
  readonly columns: readonly Float64Array[];
}

/** Decodes one series at a time into a reused buffer. */
export class ChunkUnpacker {
  readonly #room = new SampleBuffer();
  /** By checksum. */
  readonly #times = new Map<number, DecodedTimes>();
  readonly #onDamage: DamageReport;

  constructor(onDamage: DamageReport) {
    this.#onDamage = onDamage;
  }

  /** @param chunks of one series; samples are returned in chunk order */
  unpack(chunks: readonly SealedChunk[]): SampleBuffer {
    const room = this.#room;
    room.clear();
    for (const chunk of chunks) {
      const { seriesId, startMs, times, data } = chunk;
      const { count } = room;
      try {
        if (times === undefined) decodeChunk(data, room.add);
        else unpackSeries(data, this.#columns(times), room.add, chunk.isVerified);
        chunk.isVerified = true;
      } catch (error) {
        room.clear(count);
        this.#onDamage({ seriesId, startMs, error });
      }
    }
    return room;
  }

  #columns(times: Uint8Array): readonly Float64Array[] {
    const checksum = storedChecksum(times);
    const known = this.#times.get(checksum);
    if (known !== undefined && isSame(known.bytes, times)) return known.columns;
    const columns = unpackTimes(times);
    if (this.#times.size >= TIMES_HELD) this.#times.clear();
    this.#times.set(checksum, { bytes: times, columns });
    return columns;
  }
}

function isSame(one: Uint8Array, other: Uint8Array): boolean {
  return one === other || Buffer.compare(one, other) === 0;
}

/** False for a legacy chunk, whose encoding is unknown until it is decoded. */
export function isDecimalChunk({ times, data }: SealedChunk): boolean {
  return times !== undefined && isDecimalSeries(data);
}

/** Groups chunks by series. */
export function chunksBySeries(chunks: readonly SealedChunk[]): Map<number, SealedChunk[]> {
  const found = new Map<number, SealedChunk[]>();
  for (const chunk of chunks) {
    const some = found.get(chunk.seriesId);
    if (some === undefined) found.set(chunk.seriesId, [chunk]);
    else some.push(chunk);
  }
  return found;
}
