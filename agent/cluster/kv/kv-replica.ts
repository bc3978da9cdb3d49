import { createHash } from 'node:crypto';
import { BoundedCache } from '@/common/base/bounded-cache';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { KV_LIMITS } from '@/common/fleet/kv';
import { BUCKET_COUNT, bucketOf } from '../gossip/status-hash';
import { KnownSignatures } from './known-signatures';
import { isSigned, type KvEntry, readEntry } from './kv-entry';
import type { KvFile } from './kv-file';
import { stampMs } from './kv-stamp';

/** Of so many keys that have no value any more it is known; the oldest are forgotten first. */
export const TOMBSTONES_MAX = 4_096;
/** Two halves of a zone that were both filled while they were apart fit together. */
const TAKEN_BYTES_MAX = 2 * KV_LIMITS.totalBytes;
const REFUSED_MAX = 8_192;
/** An entry that looks expired may be valid once this clock is corrected. */
const REFUSED_MS = 600_000;

export interface KvReplicaDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly file: KvFile;
  readonly zone: string;
  /** Of this node. */
  readonly nodeId: string;
  /** Whose writes count here; those of every member where it names nobody. */
  readonly writers: readonly string[];
  /** How many keys without a value are kept in mind; `TOMBSTONES_MAX` unless given. */
  readonly endedMax?: number;
  /** Called for each local or replicated write. */
  readonly onChange?: (entry: KvEntry) => void;
}

/** How many entries of others were not taken since the start. */
export interface KvRefusals {
  /** Not signed by its writer, for another zone, too large. */
  readonly forged: number;
  /** By a node whose writes do not count here. */
  readonly strange: number;
  /** Of a clock that is ahead of this one. */
  readonly early: number;
  /** There is no room for it, here or on the disk. */
  readonly full: number;
}

/** The newest entry of each key of a zone, in memory and in a file. */
export class KvReplica {
  readonly #deps: KvReplicaDeps;
  readonly #entries = new Map<string, KvEntry>();
  readonly #signatures = new KnownSignatures();
  /** Versions that nobody asks for again until then, by the monotonic clock. */
  readonly #refused = new BoundedCache<string, number>(REFUSED_MAX);
  readonly #refusals = { forged: 0, strange: 0, early: 0, full: 0 };
  #sizeBytes = 0;
  /** How many of the entries have no value any more. */
  #endedCount = 0;
  readonly #endedMax: number;
  #digest: readonly string[] | undefined;
  /** How far the wall clock of another member was ahead of the monotonic clock here. */
  #othersOffsetMs = Number.POSITIVE_INFINITY;

  /** Reads the file; what is damaged in it is left out. */
  constructor(deps: KvReplicaDeps) {
    this.#deps = deps;
    this.#endedMax = deps.endedMax ?? TOMBSTONES_MAX;
    const lines = readLines(deps);
    const entries = lines.flatMap((line) => {
      const entry = readEntry(line, deps.zone);
      return entry !== undefined && isSigned(entry, this.#signatures) ? entry : [];
    });
    for (const entry of entries) this.#put(entry);
    const damaged = lines.length - entries.length;
    if (damaged > 0) deps.log.warn('the key-value store has damaged lines', { damaged });
    this.prune();
  }

  /** Of all keys that have a value. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get refusals(): KvRefusals {
    return this.#refusals;
  }

  /** What is known of a key, also where it is over. */
  find(key: string): KvEntry | undefined {
    return this.#entries.get(key);
  }

  /** By key; also those that are over. */
  all(): readonly KvEntry[] {
    return [...this.#entries.values()].sort((one, other) => (one.key < other.key ? -1 : 1));
  }

  /** One hash for each part of the keys: two books that hold the same have the same. */
  digest(): readonly string[] {
    if (this.#digest !== undefined) return this.#digest;
    const hashes = Array.from({ length: BUCKET_COUNT }, () => createHash('sha256'));
    for (const { key, version } of this.all()) hashes[bucketOf(key)]?.update(`${key} ${version}\n`);
    this.#digest = hashes.map((hash) => hash.digest('base64url'));
    return this.#digest;
  }

  /** Whether such an entry of another member would take the place of what is known here. */
  lacks(key: string, version: string): boolean {
    const refusedUntilMs = this.#refused.get(version) ?? 0;
    const isRefused = refusedUntilMs > this.#deps.clock.nowMs();
    return this.#isNewer(key, version) && !this.#isEarly(version) && !isRefused;
  }

  /** What another member's wall clock says now. */
  hearTime(wallMs: number): void {
    this.#othersOffsetMs = wallMs - this.#deps.clock.nowMs();
  }

  /**
   * Whether the entry was written while the local clock was ahead. Peers reject it and it would
   * block later writes, so any incoming write replaces it. A clock that went back looks the same,
   * so the entry counts until a peer's clock confirms the error.
   */
  isMisdated({ writer, version }: KvEntry): boolean {
    const { clock, nodeId } = this.#deps;
    const latestMs = Math.max(clock.wallMs(), clock.nowMs() + this.#othersOffsetMs);
    return writer === nodeId && stampMs(version) > latestMs + AHEAD_MS_MAX;
  }

  /**
   * @param given unchecked, by another member
   * @param forgedMax after so many that nobody signed the others are not looked at
   * @returns those that are newer and were taken
   */
  takeAll(given: readonly unknown[], forgedMax = given.length): readonly KvEntry[] {
    const lastForged = this.#refusals.forged + forgedMax;
    return given.flatMap((each) =>
      this.#refusals.forged < lastForged ? (this.take(each) ?? []) : [],
    );
  }

  /** @param given unchecked, by another member @returns the entry, where it is newer and was taken */
  take(given: unknown): KvEntry | undefined {
    const entry = readEntry(given, this.#deps.zone);
    // What is known comes many times, and its signature costs more to check than all else.
    if (entry !== undefined && !this.#isOfUse(entry)) return undefined;
    const refusal = entry === undefined ? 'forged' : this.#refusalOf(entry);
    if (refusal !== undefined) this.#refusals[refusal]++;
    if (entry === undefined || refusal !== undefined) return undefined;
    try {
      this.#store(entry, false);
      return entry;
    } catch (error) {
      this.#refusals.full++;
      this.#deps.log.error('failed to store a replicated value', { reason: messageOf(error) });
      return undefined;
    }
  }

  /** @throws {AppError} BUSY when the store is full, or the disk does not take it */
  write(entry: KvEntry): void {
    if (this.#isTooMuch(entry, KV_LIMITS.totalBytes)) this.prune();
    if (this.#isTooMuch(entry, KV_LIMITS.totalBytes)) {
      const sizes = `${KV_LIMITS.totalBytes / 1_048_576} MiB; each key uses 1 KiB plus its value`;
      const hint = 'delete unused keys, see "opsbro kv-store list"';
      throw new AppError('BUSY', `The key-value store of this zone is full (${sizes}): ${hint}.`);
    }
    try {
      this.#store(entry, true);
    } catch (error) {
      const text = `Failed to write ${entry.key} to disk: ${messageOf(error)}.`;
      throw new AppError('BUSY', text, { cause: error });
    }
  }

  /** Lets go of values whose time is over, and later of the knowledge that there were any. Never throws. */
  prune(): void {
    const nowMs = this.#deps.clock.wallMs();
    for (const entry of this.#entries.values()) {
      const { key, signed } = entry;
      // One that lacks its value was pruned while this clock was ahead: others still have it.
      if (isForgotten(entry, nowMs) || !isWhole(entry, nowMs)) this.#drop(key);
      else if (!isLive(entry, nowMs) && signed.value !== null)
        this.#put({ ...entry, signed: { ...signed, value: null } });
    }
    this.#forgetOldest();
    try {
      this.#deps.file.tidy(() => this.all().map(({ signed }) => signed));
    } catch (error) {
      this.#deps.log.warn('failed to compact the key-value store', { reason: messageOf(error) });
    }
  }

  #forgetOldest(): void {
    const surplus = this.#endedCount - this.#endedMax;
    if (surplus <= 0) return;
    const ended = [...this.#entries.values()].filter(({ signed }) => signed.value === null);
    ended.sort((one, other) => (one.version < other.version ? -1 : 1));
    for (const { key, version } of ended.slice(0, surplus)) {
      this.#refuse(version, REFUSED_MS);
      this.#drop(key);
    }
  }

  #isNewer(key: string, version: string): boolean {
    const known = this.#entries.get(key);
    return known === undefined || known.version < version || this.isMisdated(known);
  }

  #isOfUse(entry: KvEntry): boolean {
    const nowMs = this.#deps.clock.wallMs();
    if (!this.#isNewer(entry.key, entry.version) || !isWhole(entry, nowMs)) return false;
    const isOver = isForgotten(entry, nowMs);
    if (isOver) this.#refuse(entry.version, REFUSED_MS);
    return !isOver;
  }

  /** Rejects by header only, so that a forged body cannot block the genuine entry. */
  #refuse(version: string, forMs: number): void {
    this.#refused.put(version, this.#deps.clock.nowMs() + forMs);
  }

  #refusalOf(entry: KvEntry): keyof KvRefusals | undefined {
    const { writers, nodeId } = this.#deps;
    if (writers.length > 0 && !writers.includes(entry.writer) && entry.writer !== nodeId) {
      this.#refuse(entry.version, Number.POSITIVE_INFINITY);
      return 'strange';
    }
    if (this.#isEarly(entry.version)) return 'early';
    if (this.#isTooMuch(entry, TAKEN_BYTES_MAX)) return 'full';
    return isSigned(entry, this.#signatures) ? undefined : 'forged';
  }

  #isEarly(version: string): boolean {
    return stampMs(version) > this.#deps.clock.wallMs() + AHEAD_MS_MAX;
  }

  #isTooMuch(entry: KvEntry, bytesMax: number): boolean {
    const growthBytes = sizeOf(entry) - sizeOf(this.#entries.get(entry.key));
    return growthBytes > 0 && this.#sizeBytes + growthBytes > bytesMax;
  }

  /** @throws {Error} when the disk does not take it; nothing has changed then */
  #store(entry: KvEntry, isSynced: boolean): void {
    this.#deps.file.append([entry.signed], isSynced);
    this.#put(entry);
    if (this.#endedCount > 2 * this.#endedMax) this.#forgetOldest();
    this.#deps.onChange?.(entry);
  }

  #put(entry: KvEntry): void {
    this.#drop(entry.key);
    this.#entries.set(entry.key, entry);
    this.#count(entry, 1);
  }

  #drop(key: string): void {
    const known = this.#entries.get(key);
    if (known !== undefined) this.#count(known, -1);
    this.#entries.delete(key);
    this.#digest = undefined;
  }

  #count(entry: KvEntry, sign: 1 | -1): void {
    this.#sizeBytes += sign * sizeOf(entry);
    if (entry.signed.value === null) this.#endedCount += sign;
  }
}

/** A file that cannot be read leaves the store empty: others have what was in it. */
function readLines({ file, log }: KvReplicaDeps): readonly unknown[] {
  try {
    return file.read();
  } catch (error) {
    log.error('failed to read the key-value store', { reason: messageOf(error) });
    return [];
  }
}

/** Of what has no value any more there is a number instead. */
function sizeOf(entry: KvEntry | undefined): number {
  const value = entry?.signed.value ?? null;
  if (entry === undefined || value === null) return 0;
  return KV_LIMITS.entryBytes + entry.key.length + Buffer.byteLength(value);
}

/** So far ahead of this clock another one may be: what it writes would win for as long. */
const AHEAD_MS_MAX = 60_000;
/** How long it is known that a value was deleted: who was away for longer may bring it back. */
const ENDED_KEPT_MS = 30 * 86_400_000;

/** @param nowMs by the wall clock here, as below */
function isLive({ endsMs }: KvEntry, nowMs: number): boolean {
  return endsMs === null || endsMs > nowMs;
}

/** Whether it has its value, or needs none: a deletion never had one, whatever the clock here says. */
function isWhole(entry: KvEntry, nowMs: number): boolean {
  const { endsMs, signed, stamp } = entry;
  const isDeletion = endsMs !== null && endsMs <= stampMs(stamp);
  return signed.value !== null || isDeletion || !isLive(entry, nowMs);
}

/** Whether nobody needs to know of it any more. Clocks differ, and it should be over by all of them. */
function isForgotten({ endsMs, coversMs }: KvEntry, nowMs: number): boolean {
  if (endsMs === null) return false;
  const lastMs = endsMs + ENDED_KEPT_MS;
  const keptMs = Math.max(endsMs, Math.min(coversMs ?? lastMs, lastMs));
  return keptMs + AHEAD_MS_MAX < nowMs;
}
