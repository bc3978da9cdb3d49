import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { memberId } from './member';

/** Limits of a zone's key-value store. Every agent in the zone holds all of it in memory. */
export const KV_LIMITS = {
  keyLength: 255,
  valueBytes: 65_536,
  /** Total size of keys and values, plus `entryBytes` per entry. */
  totalBytes: 8 * 1_048_576,
  entryBytes: 1_024,
  /** Maximum records per list, and characters per listed value. */
  listed: 150,
  shownLength: 200,
} as const;

/** A key that is safe in URLs, commands and logs: `haproxy/web/weight`. */
export const kvKey = z
  .string()
  .regex(/^[!-~]{1,255}$/, 'expected 1 to 255 printable ASCII characters without spaces');

const version = z.string().max(64);

const kvRecord = z.object({
  key: kvKey,
  value: z.string().max(KV_LIMITS.valueBytes),
  /** Increases lexicographically with each write; used by `--cas`. */
  version,
  /** The id of the node that wrote it. */
  writer: memberId,
  /** The writer's gossip name, or its ID. */
  writerName: machineText(128),
  /** By the writer's clock. */
  writtenMs: moment,
  /** Null if the value does not expire. */
  expiresMs: moment.nullable(),
});

/** A key's value and writer. */
export type KvRecord = Readonly<z.infer<typeof kvRecord>>;

/** A record, or null for an absent key. */
export const kvFound = kvRecord.nullable();

/** A list of records with long values truncated. */
export const kvList = z.object({
  zone: z.string().max(64),
  records: z.array(kvRecord).max(KV_LIMITS.listed),
  /** Number of records not listed. */
  more: z.number().int().min(0),
});

export type KvList = Readonly<z.infer<typeof kvList>>;

const expected = {
  key: kvKey,
  /** Required current version; `none` requires the key to be absent. */
  version: version.optional(),
};

/** A delete request. */
export const kvDeletion = z.strictObject(expected);

/** A write request. */
export const kvWrite = z.strictObject({
  ...expected,
  value: machineText(KV_LIMITS.valueBytes),
  /** The value's lifetime; unlimited if absent. */
  ttlMs: z
    .number()
    .min(1_000)
    .max(10 * 365 * 86_400_000)
    .optional(),
  /** Keeps the current expiry, unless `ttlMs` is set. */
  keepTtl: z.boolean().optional(),
});

export type KvWrite = z.infer<typeof kvWrite>;
export type KvDeletion = z.infer<typeof kvDeletion>;

/** A record as the server returns it. */
export interface AuthoredKvRecord extends KvRecord {
  /** The user who wrote this version through the server, while the timeline retains the write. */
  readonly author?: string;
}

export interface AuthoredKvList extends Omit<KvList, 'records'> {
  readonly records: AuthoredKvRecord[];
}
