import { createHash } from 'node:crypto';
import { z } from 'zod';
import { parseJson } from '@/common/base/json';
import { moment } from '@/common/base/moment';
import { KV_LIMITS, kvKey } from '@/common/fleet/kv';
import { memberId, zoneName } from '@/common/fleet/member';
import { hashOfText } from '@/common/node/text-hash';
import { textHash } from '@/common/packs/pack-revision';
import { signerOfText } from '../gossip/member-signature';
import type { KnownSignatures } from './known-signatures';
import { KV_STAMP } from './kv-stamp';

export const KV_CONTEXT = 'opsbro kv-entry v1';

const HEAD_LENGTH_MAX = 1_024;
const PROOF_LENGTH_MAX = 8_192;

/** A write in wire and disk format. `head` is the exact signed text. */
export const signedEntry = z.object({
  head: z.string().max(HEAD_LENGTH_MAX),
  proof: z.base64().max(PROOF_LENGTH_MAX),
  /** Null once expired or deleted. The header alone records that and still proves the writer. */
  value: z
    .string()
    .max(KV_LIMITS.valueBytes)
    .refine((text) => Buffer.byteLength(text) <= KV_LIMITS.valueBytes)
    .nullable(),
});

export type SignedEntry = z.infer<typeof signedEntry>;

const entryHead = z.object({
  /** The entry is valid only in this zone. */
  zone: zoneName,
  key: kvKey,
  stamp: z.string().regex(KV_STAMP),
  writer: memberId,
  /** When the value expires. A deletion expires immediately. */
  endsMs: moment.nullable(),
  /**
   * Until this time, forgetting the entry could revive an older value; null for indefinitely. Only
   * values known to the writer count.
   */
  coversMs: moment.nullable().default(null),
  hash: textHash,
});

type EntryHead = z.infer<typeof entryHead>;

/** One write to a key. The greater `version` wins, regardless of replica or arrival order. */
export interface KvEntry
  extends Pick<EntryHead, 'key' | 'stamp' | 'writer' | 'endsMs' | 'coversMs'> {
  /** The timestamp and a tie-breaker. */
  readonly version: string;
  readonly signed: SignedEntry;
}

/** Signs with the key of this node. */
export type SignText = (text: string) => Uint8Array;

export function writeEntry(
  written: Omit<EntryHead, 'hash'>,
  value: string | null,
  sign: SignText,
): KvEntry {
  const { key, stamp, writer, endsMs, coversMs } = written;
  const head = JSON.stringify({ ...written, hash: hashOfText(value ?? '') });
  const proof = Buffer.from(sign(head)).toString('base64');
  return {
    key,
    stamp,
    writer,
    endsMs,
    coversMs,
    version: versionOf(stamp, head),
    signed: { head, proof, value },
  };
}

/**
 * Does not verify the signature.
 * @param given from the network or disk
 * @returns undefined for an invalid entry or one from another zone
 */
export function readEntry(given: unknown, zone: string): KvEntry | undefined {
  const read = signedEntry.safeParse(given);
  if (!read.success) return undefined;
  const { head, value } = read.data;
  const written = entryHead.safeParse(parseJson(head));
  if (!written.success || written.data.zone !== zone) return undefined;
  const { key, stamp, writer, endsMs, coversMs, hash } = written.data;
  if (value !== null && hashOfText(value) !== hash) return undefined;
  const version = versionOf(stamp, head);
  return { key, stamp, writer, endsMs, coversMs, version, signed: read.data };
}

/** Whether the entry is signed by its claimed writer. */
export function isSigned({ writer, signed }: KvEntry, { isRight }: KnownSignatures): boolean {
  const proof = Buffer.from(signed.proof, 'base64');
  return signerOfText(KV_CONTEXT, signed.head, proof, isRight) === writer;
}

/**
 * Includes a hash of the signed header, so that different writers or clones never share a version.
 */
function versionOf(stamp: string, head: string): string {
  return `${stamp}-${createHash('sha256').update(head).digest().subarray(0, 16).toString('base64url')}`;
}
