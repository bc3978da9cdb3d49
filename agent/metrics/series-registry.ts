import { readFileSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { encodeRecord, scanRecords } from '@/agent/uplink/outbox/record';
import { parseJson } from '@/common/base/json';
import { type SeriesDescription, seriesDescription, seriesKey } from '@/common/base/metric';
import { fsyncDirectory, hasErrno } from '@/common/node/atomic-file';

/** A series that is inactive for this long may be evicted when the limit is reached. */
const SILENT_MS = 3_600_000;
const LOOK_AGAIN_MS = 60_000;

/** A series with its permanent ID in the sample files. */
export interface StoredSeries {
  readonly id: number;
  readonly series: SeriesDescription;
}

interface Entry {
  readonly id: number;
  series: SeriesDescription;
  lastSeenMs: number;
  isRetained: boolean;
}

/**
 * Maps IDs to series in an append-only file that is compacted after removals. Reusing a description
 * object costs one lookup per sample.
 */
export class SeriesRegistry {
  readonly #path: string;
  readonly #countMax: number;
  readonly #byObject = new WeakMap<SeriesDescription, Entry>();
  readonly #byKey = new Map<string, Entry>();
  readonly #refused = new WeakSet<SeriesDescription>();
  #lastId = 0;
  #unsaved: readonly Entry[] = [];
  /** Evicted series still in the file. After a restart, they would look more recent than others. */
  #staleCount = 0;
  #fullUntilMs = Number.NEGATIVE_INFINITY;
  /** Series rejected by the limit. */
  refusedCount = 0;

  /** @param nowMs monotonic, as everywhere here */
  constructor(path: string, countMax: number, nowMs: number) {
    this.#path = path;
    this.#countMax = countMax;
    for (const { sequence: id, payload } of scanRecords(contentOf(path)).records) {
      this.#lastId = Math.max(this.#lastId, id);
      const series = seriesDescription.safeParse(parseJson(Buffer.from(payload).toString())).data;
      if (series !== undefined) this.#enter({ id, series, lastSeenMs: nowMs, isRetained: true });
    }
  }

  get size(): number {
    return this.#byKey.size;
  }

  all(): StoredSeries[] {
    return [...this.#byKey.values()].map(({ id, series }) => ({ id, series }));
  }

  /** @returns undefined for a new series if too many are active */
  numberOf(series: SeriesDescription, nowMs: number): number | undefined {
    let entry = this.#byObject.get(series);
    if (!entry?.isRetained) {
      entry = this.#byKey.get(seriesKey(series)) ?? this.#add(series, nowMs);
      if (entry === undefined) return undefined;
      entry.series = series;
      this.#byObject.set(series, entry);
    }
    entry.lastSeenMs = nowMs;
    return entry.id;
  }

  get isSaved(): boolean {
    return this.#unsaved.length === 0;
  }

  /** Call before writing samples, so that an ID is never reused. */
  async save(): Promise<void> {
    const fresh = this.#unsaved;
    const staleCount = this.#staleCount;
    if (staleCount > 0) {
      const all = [...this.#byKey.values()];
      // Reserve the last ID, even if its series was evicted.
      await this.#write('w', [emptyRecord(this.#lastId), ...all.map(recordOf)]);
    } else await this.#write('a', fresh.map(recordOf));
    this.#staleCount -= staleCount;
    this.#unsaved = this.#unsaved.slice(fresh.length);
  }

  #add(series: SeriesDescription, nowMs: number): Entry | undefined {
    if (this.#byKey.size >= this.#countMax && !this.#makeRoom(nowMs)) {
      if (!this.#refused.has(series)) this.refusedCount += 1;
      this.#refused.add(series);
      return undefined;
    }
    this.#lastId += 1;
    const entry = { id: this.#lastId, series, lastSeenMs: nowMs, isRetained: true };
    this.#enter(entry);
    this.#unsaved = [...this.#unsaved, entry];
    return entry;
  }

  /** Entries are in ID order, so that the oldest are found first. */
  #enter(entry: Entry): void {
    const key = seriesKey(entry.series);
    this.#forget(key);
    this.#byKey.set(key, entry);
    const [oldest] = this.#byKey.keys();
    if (this.#byKey.size > this.#countMax && oldest !== undefined) this.#forget(oldest);
  }

  #forget(key: string): void {
    const entry = this.#byKey.get(key);
    if (entry === undefined) return;
    entry.isRetained = false;
    this.#byKey.delete(key);
    this.#staleCount += 1;
  }

  /** Evicts a tenth at a time, at most once a minute, because it scans all series. */
  #makeRoom(nowMs: number): boolean {
    if (nowMs < this.#fullUntilMs) return false;
    const silent = [...this.#byKey].filter(([, { lastSeenMs }]) => lastSeenMs <= nowMs - SILENT_MS);
    silent.sort(([, a], [, b]) => a.lastSeenMs - b.lastSeenMs);
    for (const [key] of silent.slice(0, Math.ceil(this.#countMax / 10))) this.#forget(key);
    if (silent.length === 0) this.#fullUntilMs = nowMs + LOOK_AGAIN_MS;
    return silent.length > 0;
  }

  async #write(how: 'a' | 'w', records: readonly Uint8Array[]): Promise<void> {
    const path = how === 'a' ? this.#path : `${this.#path}.new`;
    const handle = await open(path, how, 0o600);
    try {
      await handle.writeFile(Buffer.concat(records));
      await handle.sync();
    } finally {
      await handle.close();
    }
    if (how === 'a') return;
    await rename(path, this.#path);
    fsyncDirectory(dirname(this.#path));
  }
}

function recordOf({ id, series }: Entry): Uint8Array {
  const { metric, labels, path, unit, kind, help } = series;
  const payload = Buffer.from(JSON.stringify({ metric, labels, path, unit, kind, help }));
  return encodeRecord({ sequence: id, samples: 0, atMs: 0, payload });
}

function emptyRecord(id: number): Uint8Array {
  return encodeRecord({ sequence: id, samples: 0, atMs: 0, payload: new Uint8Array() });
}

function contentOf(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return Buffer.alloc(0);
    throw error;
  }
}
