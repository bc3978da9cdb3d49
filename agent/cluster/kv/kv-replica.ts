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

/** Maximum tombstones; the oldest are evicted first. */
export const TOMBSTONES_MAX = 4_096;
/** Lets two partitions merge even if both filled up while separated. */
const ACCEPTED_BYTES_MAX = 2 * KV_LIMITS.totalBytes;
const REFUSED_MAX = 8_192;
/** An entry that looks expired may be valid once this clock is corrected. */
const REFUSED_MS = 600_000;

export interface KvReplicaDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly file: KvFile;
  readonly zone: string;
  /** This node's ID. */
  readonly nodeId: string;
  /** The allowed writers; empty allows all members. */
  readonly writers: readonly string[];
  /** Maximum tombstones. Default: `TOMBSTONES_MAX`. */
  readonly endedMax?: number;
  /** Called for each local or replicated write. */
  readonly onChange?: (entry: KvEntry) => void;
}

/** Counts of peer entries rejected since startup. */
export interface KvRefusals {
  /** Not signed by its writer, from another zone, or too large. */
  readonly forged: number;
  /** From a node that is not an allowed writer. */
  readonly strange: number;
  /** Timestamped ahead of the local clock. */
  readonly early: number;
  /** The store or the disk is full. */
  readonly full: number;
}

/** The newest entry of each key of a zone, in memory and in a file. */
export class KvReplica {
  readonly #deps: KvReplicaDeps;
  readonly #entries = new Map<string, KvEntry>();
  readonly #signatures = new KnownSignatures();
  /** Rejected versions, with the monotonic time before which they are not requested again. */
  readonly #refused = new BoundedCache<string, number>(REFUSED_MAX);
  readonly #refusals = { forged: 0, strange: 0, early: 0, full: 0 };
  #isComplete: boolean;
  #isSynchronised = false;
  #sizeBytes = 0;
  /** The number of tombstones. */
  #endedCount = 0;
  readonly #endedMax: number;
  #digest: readonly string[] | undefined;
  /** A peer's wall clock minus the local monotonic clock. */
  #othersOffsetMs = Number.POSITIVE_INFINITY;

  /** Loads the file, skipping damaged entries. */
  constructor(deps: KvReplicaDeps) {
    this.#deps = deps;
    this.#endedMax = deps.endedMax ?? TOMBSTONES_MAX;
    const stored = readLines(deps);
    const lines = stored ?? [];
    const entries = lines.flatMap((line) => {
      const entry = readEntry(line, deps.zone);
      return entry !== undefined && isSigned(entry, this.#signatures) ? entry : [];
    });
    for (const entry of entries) this.#put(entry);
    const damaged = lines.length - entries.length;
    if (damaged > 0) deps.log.warn('the key-value store has damaged lines', { damaged });
    this.#isComplete = stored !== undefined && damaged === 0 && deps.file.isComplete;
    this.prune();
  }

  /** Whether it has been synchronised in this or an earlier run, so that peers can rely on it. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Whether it has caught up with its zone in this run. */
  get isSynchronised(): boolean {
    return this.#isSynchronised;
  }

  markSynchronised(): void {
    try {
      if (!this.#isComplete) this.#deps.file.markComplete();
    } catch (error) {
      this.#deps.log.warn('failed to save the key-value store', { reason: messageOf(error) });
    }
    this.#isComplete = true;
    this.#isSynchronised = true;
  }

  /** Whether a peer's entry is still to come. A clock that is behind postpones entries too. */
  awaits(key: string, version: string): boolean {
    return this.lacks(key, version) || (!this.#entries.has(key) && this.#isEarly(version));
  }

  /** The size of all entries that have a value. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get refusals(): KvRefusals {
    return this.#refusals;
  }

  /** A key's entry, even if expired or deleted. */
  find(key: string): KvEntry | undefined {
    return this.#entries.get(key);
  }

  /** All entries by key, including tombstones. */
  all(): readonly KvEntry[] {
    return [...this.#entries.values()].sort((one, other) => (one.key < other.key ? -1 : 1));
  }

  /** One hash per key bucket. Equal replicas have equal digests. */
  digest(): readonly string[] {
    if (this.#digest !== undefined) return this.#digest;
    const hashes = Array.from({ length: BUCKET_COUNT }, () => createHash('sha256'));
    for (const { key, version } of this.all()) hashes[bucketOf(key)]?.update(`${key} ${version}\n`);
    this.#digest = hashes.map((hash) => hash.digest('base64url'));
    return this.#digest;
  }

  /** Whether a peer's entry with this version would replace the local one. */
  lacks(key: string, version: string): boolean {
    const refusedUntilMs = this.#refused.get(version) ?? 0;
    const isRefused = refusedUntilMs > this.#deps.clock.nowMs();
    return this.#isNewer(key, version) && !this.#isEarly(version) && !isRefused;
  }

  /** Records a peer's current wall-clock time. */
  recordPeerTime(wallMs: number): void {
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
   * @param given unvalidated entries from a peer
   * @param forgedMax invalid signatures after which the remaining entries are skipped
   * @returns the newer entries that were accepted
   */
  mergeAll(given: readonly unknown[], forgedMax = given.length): readonly KvEntry[] {
    const lastForged = this.#refusals.forged + forgedMax;
    return given.flatMap((each) =>
      this.#refusals.forged < lastForged ? (this.merge(each) ?? []) : [],
    );
  }

  /**
   * @param given an unvalidated entry from a peer
   * @returns the entry if it is newer and was accepted
   */
  merge(given: unknown): KvEntry | undefined {
    const entry = readEntry(given, this.#deps.zone);
    // Skip duplicates first: they are common, and signature verification dominates the cost.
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

  /** @throws {AppError} BUSY if the store is full or the disk write fails */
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

  /** Drops expired values, and later their tombstones. Never throws. */
  prune(): void {
    const nowMs = this.#deps.clock.wallMs();
    for (const entry of this.#entries.values()) {
      const { key, signed } = entry;
      // An entry without its value was pruned while this clock was ahead. Peers still have it.
      if (isForgotten(entry, nowMs) || !isWhole(entry, nowMs)) this.#drop(key);
      else if (!isLive(entry, nowMs) && signed.value !== null)
        this.#put({ ...entry, signed: { ...signed, value: null } });
    }
    this.#forgetOldest();
    try {
      this.#deps.file.compact(() => this.all().map(({ signed }) => signed));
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
    if (this.#isTooMuch(entry, ACCEPTED_BYTES_MAX)) return 'full';
    return isSigned(entry, this.#signatures) ? undefined : 'forged';
  }

  #isEarly(version: string): boolean {
    return stampMs(version) > this.#deps.clock.wallMs() + AHEAD_MS_MAX;
  }

  #isTooMuch(entry: KvEntry, bytesMax: number): boolean {
    const growthBytes = sizeOf(entry) - sizeOf(this.#entries.get(entry.key));
    return growthBytes > 0 && this.#sizeBytes + growthBytes > bytesMax;
  }

  /** @throws {Error} if the disk write fails; nothing has changed then */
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

/** An unreadable file leaves the store empty. Peers have its content. */
function readLines({ file, log }: KvReplicaDeps): readonly unknown[] | undefined {
  try {
    return file.read();
  } catch (error) {
    log.error('failed to read the key-value store', { reason: messageOf(error) });
    return undefined;
  }
}

/** Tombstones are limited by count instead of size. */
function sizeOf(entry: KvEntry | undefined): number {
  const value = entry?.signed.value ?? null;
  if (entry === undefined || value === null) return 0;
  return KV_LIMITS.entryBytes + entry.key.length + Buffer.byteLength(value);
}

/** The maximum lead of a peer's clock, whose writes would win for that long. */
const AHEAD_MS_MAX = 60_000;
/** Tombstone retention. A member that is offline for longer may resurrect the value. */
const TOMBSTONE_RETENTION_MS = 30 * 86_400_000;

/** @param nowMs local wall-clock time, here and below */
function isLive({ endsMs }: KvEntry, nowMs: number): boolean {
  return endsMs === null || endsMs > nowMs;
}

/**
 * Whether the entry has its value or needs none. A deletion never has one, regardless of the local
 * clock.
 */
function isWhole(entry: KvEntry, nowMs: number): boolean {
  const { endsMs, signed, stamp } = entry;
  const isDeletion = endsMs !== null && endsMs <= stampMs(stamp);
  return signed.value !== null || isDeletion || !isLive(entry, nowMs);
}

/** Whether the tombstone can be dropped, with a margin for clock skew. */
function isForgotten({ endsMs, coversMs }: KvEntry, nowMs: number): boolean {
  if (endsMs === null) return false;
  const lastMs = endsMs + TOMBSTONE_RETENTION_MS;
  const retentionMs = Math.max(endsMs, Math.min(coversMs ?? lastMs, lastMs));
  return retentionMs + AHEAD_MS_MAX < nowMs;
}
