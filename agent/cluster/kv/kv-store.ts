import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { KV_LIMITS, type KvRecord, kvKey } from '@/common/fleet/kv';
import { type KvEntry, type SignText, writeEntry } from './kv-entry';
import type { KvReplica } from './kv-replica';
import { nextStamp, stampMs } from './kv-stamp';

export interface KvStoreDeps {
  readonly clock: Clock;
  readonly zone: string;
  /** This node's ID. It signs writes with its own key. */
  readonly nodeId: string;
  readonly sign: SignText;
  readonly replica: KvReplica;
  /** A node's display name. */
  readonly nameOf: (nodeId: string) => string;
  /** Called after each local write. */
  readonly written: (entry: KvEntry) => void;
}

export interface WriteOptions {
  /** The value's lifetime; unlimited if absent. */
  readonly ttlMs?: number | undefined;
  /** Keeps the current expiry, unless `ttlMs` is set. */
  readonly keepTtl?: boolean | undefined;
  /** The required current version; `NO_VERSION` for an absent key. */
  readonly version?: string | undefined;
}

/** The version of an absent key. */
const NO_VERSION = 'none';
/** The maximum length of a value in a message. */
const SHOWN_LENGTH = 200;

/** A zone's key-value store, as used by users, templates and checks. */
export class KvStore {
  readonly #deps: KvStoreDeps;

  constructor(deps: KvStoreDeps) {
    this.#deps = deps;
  }

  get(key: string): KvRecord | undefined {
    return this.#live(this.#deps.replica.find(key));
  }

  /** All records with this prefix, by key. */
  list(prefix = ''): readonly KvRecord[] {
    const found = this.#deps.replica.all().filter(({ key }) => key.startsWith(prefix));
    return found.flatMap((entry) => this.#live(entry) ?? []);
  }

  /**
   * @throws {AppError} INVALID for an invalid key or oversized input; CONFLICT for a version
   *   mismatch; BUSY if the store is full
   */
  put(key: string, value: string, options: WriteOptions = {}): KvRecord {
    const sizeBytes = Buffer.byteLength(value);
    if (sizeBytes > KV_LIMITS.valueBytes) {
      const limit = `the maximum is ${KV_LIMITS.valueBytes}`;
      throw new AppError('INVALID', `The value of ${key} has ${sizeBytes} bytes; ${limit}.`);
    }
    this.#expect(key, options.version, `${shown(value)} was not written`);
    const { ttlMs, keepTtl } = options;
    const retentionMs = (keepTtl && this.get(key)?.expiresMs) || null;
    const endsMs = ttlMs === undefined ? retentionMs : this.#deps.clock.wallMs() + ttlMs;
    return this.#recordOf(this.#write(key, value, endsMs), value);
  }

  /** @throws {AppError} NOT_FOUND; CONFLICT for a version mismatch */
  delete(key: string, { version }: Pick<WriteOptions, 'version'> = {}): void {
    this.#expect(key, version, 'it was not deleted');
    if (this.get(key) === undefined) throw new AppError('NOT_FOUND', `Key ${key} not found.`);
    this.#write(key, null, null);
  }

  /** @param value null to delete */
  #write(key: string, value: string | null, expiresMs: number | null): KvEntry {
    const { replica, clock, nodeId, sign, written, zone } = this.#deps;
    const known = replica.find(key);
    const before = known === undefined || replica.isMisdated(known) ? undefined : known.stamp;
    const stamp = nextStamp(clock.wallMs(), before);
    const endsMs = value === null ? stampMs(stamp) : expiresMs;
    const coversMs = endsMs === null ? null : coverOf(known, endsMs);
    const head = { zone, key, stamp, writer: nodeId, endsMs, coversMs };
    const entry = writeEntry(head, value, sign);
    replica.write(entry);
    written(entry);
    return entry;
  }

  /**
   * Checks only the local replica. Another node may write concurrently, and the later write wins.
   */
  #expect(key: string, version: string | undefined, consequence: string): void {
    const read = kvKey.safeParse(key);
    if (!read.success) {
      throw new AppError('INVALID', `Invalid key ${shown(key)}: ${read.error.issues[0]?.message}.`);
    }
    const found = this.get(key);
    if (version === undefined || version === (found?.version ?? NO_VERSION)) return;
    const status =
      found === undefined
        ? 'has no value'
        : `is ${shown(found.value)}, version ${found.version} by ${found.writerName}`;
    throw new AppError('CONFLICT', `${key} has changed: it ${status} now; ${consequence}.`);
  }

  #live(entry: KvEntry | undefined): KvRecord | undefined {
    const value = entry?.signed.value ?? null;
    const isOver = (entry?.endsMs ?? Number.POSITIVE_INFINITY) <= this.#deps.clock.wallMs();
    return entry === undefined || value === null || isOver
      ? undefined
      : this.#recordOf(entry, value);
  }

  #recordOf({ key, version, writer, stamp, endsMs }: KvEntry, value: string): KvRecord {
    const writerName = this.#deps.nameOf(writer);
    const written = { writer, writerName, writtenMs: stampMs(stamp), expiresMs: endsMs };
    return { key, value, version, ...written };
  }
}

/**
 * Until when a value older than an expiring write may exist on some replica; null for indefinitely.
 */
function coverOf(known: KvEntry | undefined, endsMs: number): number | null {
  if (known === undefined) return endsMs;
  return known.coversMs === null ? null : Math.max(known.coversMs, endsMs);
}

function shown(text: string): string {
  return JSON.stringify(text.length > SHOWN_LENGTH ? `${text.slice(0, SHOWN_LENGTH)}…` : text);
}
