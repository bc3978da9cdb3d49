import { z } from 'zod';
import { moment } from '@/common/base/moment';
import { KV_LIMITS } from '@/common/fleet/kv';
import { BUCKET_COUNT } from '../gossip/status-hash';
import type { KvEntry, SignedEntry } from './kv-entry';
import { TOMBSTONES_MAX } from './kv-replica';

/** The peer request topic for the key-value store. */
export const KV = 'kv';

/** Per request. */
export const ENTRIES_MAX = 200;
const ENTRIES_BYTES_MAX = 300_000;
/** An upper bound on the keys in a store. */
const KEYS_MAX = 2 * (KV_LIMITS.totalBytes / KV_LIMITS.entryBytes + TOMBSTONES_MAX);

const part = z.int().min(0).lt(BUCKET_COUNT);
const key = z.string().max(KV_LIMITS.keyLength);
const version = z.string().max(64);
/** Parsed individually, so that an invalid entry does not affect the others. */
const entries = z.array(z.unknown()).max(ENTRIES_MAX);

/** Requests between the agents of a zone. */
export const kvRequest = z.discriminatedUnion('ask', [
  /** Compares digests. The response is `kvDifference`. */
  z.object({ ask: z.literal('compare'), digest: z.array(z.string().max(64)).length(BUCKET_COUNT) }),
  /** The response holds the entries of as many of these keys as fit. */
  z.object({ ask: z.literal('give'), keys: z.array(key).min(1).max(ENTRIES_MAX) }),
  /** The response is the number of new entries. */
  z.object({ ask: z.literal('take'), entries }),
]);

export type KvRequest = z.infer<typeof kvRequest>;

/** The differing buckets and the peer's versions in them. */
export const kvDifference = z.object({
  parts: z.array(part).max(BUCKET_COUNT),
  versions: z.array(z.tuple([key, version])).max(KEYS_MAX),
  /** The peer's wall-clock time. */
  wallMs: moment,
  /** The peer has never been synchronised itself. */
  isPartial: z.boolean().optional(),
});

export type KvDifference = z.infer<typeof kvDifference>;

export const kvEntries = entries;
export const kvAccepted = z.number();

/** The longest prefix that fits into one request; at least one entry. */
export function fittingEntries(given: readonly KvEntry[]): SignedEntry[] {
  const fitting: SignedEntry[] = [];
  let sizeBytes = 0;
  for (const { signed } of given.slice(0, ENTRIES_MAX)) {
    sizeBytes += KV_LIMITS.entryBytes + Buffer.byteLength(signed.value ?? '');
    if (fitting.length > 0 && sizeBytes > ENTRIES_BYTES_MAX) break;
    fitting.push(signed);
  }
  return fitting;
}
