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

/** A write as it travels and lies on disks: `head` is what was signed, to the letter. */
export const signedEntry = z.object({
  head: z.string().max(HEAD_LENGTH_MAX),
  proof: z.base64().max(PROOF_LENGTH_MAX),
  /** Null once it is over: the head alone says so, and still proves who wrote it. */
  value: z
    .string()
    .max(KV_LIMITS.valueBytes)
    .refine((text) => Buffer.byteLength(text) <= KV_LIMITS.valueBytes)
    .nullable(),
});

export type SignedEntry = z.infer<typeof signedEntry>;

const entryHead = z.object({
  /** In another zone it says nothing. */
  zone: zoneName,
  key: kvKey,
  stamp: z.string().regex(KV_STAMP),
  writer: memberId,
  /** When there is no value any more; a deletion is over as it begins. */
  endsMs: moment.nullable(),
  /**
   * Until this time, forgetting the entry could revive an older value; null for indefinitely. Only
   * values known to the writer count.
   */
  coversMs: moment.nullable().default(null),
  hash: textHash,
});

type EntryHead = z.infer<typeof entryHead>;

/** One write to a key. Of two the greater `version` counts, wherever and in whatever order they meet. */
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
 * @param given from the network or the disk
 * @returns nothing for what is none, or for another zone. Whether its writer signed it is not looked at.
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

/** By whom it says. */
export function isSigned({ writer, signed }: KvEntry, { isRight }: KnownSignatures): boolean {
  const proof = Buffer.from(signed.proof, 'base64');
  return signerOfText(KV_CONTEXT, signed.head, proof, isRight) === writer;
}

/** By the hash of all that was signed two writers, or copies of one, never seem to have written the same. */
function versionOf(stamp: string, head: string): string {
  return `${stamp}-${createHash('sha256').update(head).digest().subarray(0, 16).toString('base64url')}`;
}
