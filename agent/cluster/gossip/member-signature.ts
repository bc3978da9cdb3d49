import { createHash } from 'node:crypto';
import { BoundedCache } from '@/common/base/bounded-cache';
import { isSignedBy, type Signer } from '@/common/node/ed25519';
import { type TranscriptContext, transcript } from '@/common/protocol/transcript';
import {
  type Claim,
  claimBytes,
  encodeProof,
  readKeyProof,
  signedBytes,
} from './codec/broadcast-codec';
import { ByteReader } from './codec/byte-reader';
import { unlessMalformed } from './codec/packet-codec';
import { isEndorsed, memberIdOf, newestKeyOf } from './key-lineage';
import type { Broadcast, KeyLineage, Signature } from './message';

/** A broadcast before it is signed. */
type Unsigned<Signed> = Signed extends { readonly signature: Signature }
  ? Omit<Signed, 'signature'>
  : never;

export interface SigningKey {
  readonly signer: Signer;
  /** Ends with the key of `signer`. */
  readonly lineage: KeyLineage;
}

/** Domain separation for signed text: a signature is valid in only one context. */
type TextContext = Extract<TranscriptContext, 'opsbro gossip-letter v1' | 'opsbro kv-entry v1'>;

/** Cached verifications, about 100 bytes each. Duplicates arrive within seconds. */
const REMEMBERED_MAX = 512;

/**
 * Signs and verifies broadcasts. Verification takes 0.1 ms and each broadcast arrives many times,
 * so valid signatures are cached by hash.
 */
export class MemberSignatures {
  #key: SigningKey;
  readonly #masterKey: () => Uint8Array | undefined;
  /** Hashes of verified data. */
  readonly #right = new BoundedCache<string, true>(REMEMBERED_MAX);

  /** @param masterKey the raw Ed25519 key that may evict members, if any */
  constructor(key: SigningKey, masterKey: () => Uint8Array | undefined = () => undefined) {
    this.#key = key;
    this.#masterKey = masterKey;
  }

  get id(): string {
    return memberIdOf(this.#key.lineage);
  }

  get lineage(): KeyLineage {
    return this.#key.lineage;
  }

  /** Switches to a new signing key. */
  adopt(key: SigningKey): void {
    this.#key = key;
  }

  /** Signs the broadcast with the newest key of the lineage. */
  sign(broadcast: Unsigned<Broadcast>): Signature {
    return this.#key.signer.sign(transcriptOf(broadcast, claimBytes(broadcast)));
  }

  /** @returns the proof from which `signerOfText` identifies this member */
  signText(context: TextContext, text: string): Uint8Array {
    const { lineage, signer } = this.#key;
    return encodeProof({ lineage, signature: signer.sign(transcript(context, [text])) });
  }

  /** See `MemberKeys.verify`. */
  verify(broadcast: Broadcast, lineage: KeyLineage): boolean {
    if (broadcast.kind === 'left' && broadcast.by === 'master') {
      const masterKey = this.#masterKey();
      return masterKey !== undefined && this.#isSigned(broadcast, masterKey);
    }
    if (memberIdOf(lineage) !== signerIdOf(broadcast)) return false;
    return this.#isLineage(lineage) && this.#isSigned(broadcast, newestKeyOf(lineage));
  }

  #isSigned(broadcast: Broadcast, publicKey: Uint8Array): boolean {
    const bytes = transcriptOf(broadcast, signedBytes(broadcast));
    const hash = hashOf('broadcasts', publicKey, bytes, broadcast.signature);
    return this.#once(hash, () => isSignedBy(publicKey, bytes, broadcast.signature));
  }

  #isLineage(lineage: KeyLineage): boolean {
    if (lineage.successions.length === 0) return true;
    const parts = lineage.successions.flatMap((one) => [one.publicKey, one.endorsement]);
    return this.#once(hashOf('lineage', lineage.firstKey, ...parts), () => isEndorsed(lineage));
  }

  #once(hash: string, isRight: () => boolean): boolean {
    return this.#right.get(hash) ?? (isRight() && this.#right.put(hash, true));
  }
}

/** A `left` that is signed with a zone's master key, which is kept off the nodes. */
export function signLeftByMaster(id: string, incarnation: number, master: Signer): Broadcast {
  const claim = { kind: 'left', id, incarnation, by: 'master' } as const;
  return { ...claim, signature: master.sign(transcriptOf(claim, claimBytes(claim))) };
}

/**
 * @param isRight verifies a key endorsement; may cache
 * @returns the signing member, or undefined for an invalid proof
 */
export function signerOfText(
  context: TextContext,
  text: string,
  proof: Uint8Array,
  isRight = isSignedBy,
): string | undefined {
  const read = unlessMalformed(() => readKeyProof(new ByteReader(proof)));
  if (read === undefined || !isEndorsed(read.lineage, isRight)) return undefined;
  const bytes = transcript(context, [text]);
  const isSigned = isSignedBy(newestKeyOf(read.lineage), bytes, read.signature);
  return isSigned ? memberIdOf(read.lineage) : undefined;
}

function signerIdOf(broadcast: Broadcast): string {
  switch (broadcast.kind) {
    case 'alive':
      return broadcast.metadata.id;
    case 'left':
      return broadcast.id;
    case 'accused':
      return broadcast.report.accuser;
    case 'event':
      return broadcast.event.from;
  }
}

const CONTEXTS = {
  alive: 'opsbro gossip-card v1',
  accused: 'opsbro gossip-accusation v1',
  event: 'opsbro gossip-event v1',
} as const satisfies Partial<Record<Broadcast['kind'], TranscriptContext>>;

function transcriptOf(claim: Claim, bytes: Uint8Array): Uint8Array {
  if (claim.kind !== 'left') return transcript(CONTEXTS[claim.kind], [bytes]);
  const isMaster = claim.by === 'master';
  return transcript(isMaster ? 'opsbro gossip-left-by-master v1' : 'opsbro gossip-left v1', [
    bytes,
  ]);
}

/** @param parts all but one must have a length that follows from their count */
function hashOf(what: 'broadcasts' | 'lineage', ...parts: readonly Uint8Array[]): string {
  const hash = createHash('sha256').update(what);
  for (const part of parts) hash.update(part);
  return hash.digest('base64');
}
