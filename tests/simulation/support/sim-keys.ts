import type { MemberKeys, Unsigned } from '@/agent/cluster/gossip/gossip-deps';
import type { Broadcast, KeyLineage, Signature } from '@/agent/cluster/gossip/message';
import type { SuspicionReport } from '@/common/fleet/member';
import { chance } from './chance';

const ALPHABET = 'abcdefghijklmnopqrstuvwxyz234567';
const MASTER = 'master';

interface Signed {
  readonly signer: string;
  readonly text: string;
  /** The verified object; immutable, so it is not checked again. */
  genuine: object | undefined;
}

/** Who signed what. Signatures are tracked by identity, not bytes, so they cannot be forged. */
const signatures = new WeakMap<Signature, Signed>();
/** Suspicions signed by their stated author. */
const meant = new WeakSet<SuspicionReport>();
const ownerOfKey = new WeakMap<Uint8Array, string>();

/**
 * A cheap stand-in for an Ed25519 key: only its holder can sign, and any modification invalidates
 * the signature.
 */
export class SimKey implements MemberKeys {
  readonly id: string;
  readonly lineage: KeyLineage;

  constructor(seed: number, index: number) {
    const random = chance(seed, `key ${index}`);
    this.id = Array.from({ length: 26 }, () => ALPHABET[Math.floor(random.next() * 32)]).join('');
    const firstKey = new Uint8Array(32);
    ownerOfKey.set(firstKey, this.id);
    this.lineage = { firstKey, successions: [] };
  }

  sign(news: Unsigned<Broadcast>): Signature {
    const signature = new Uint8Array(64);
    if (news.kind === 'accused' && news.accusation.accuser === this.id) meant.add(news.accusation);
    signatures.set(signature, { signer: this.id, text: textOf(news), genuine: undefined });
    return signature;
  }

  verify(news: Broadcast, lineage: KeyLineage): boolean {
    const signer = signerOf(news);
    if (news.kind === 'left' && news.by === 'master') return signer === MASTER;
    const owner = ownerOfKey.get(lineage.firstKey);
    return (
      signer !== undefined && signer === owner && (news.kind !== 'alive' || news.card.id === owner)
    );
  }
}

/** Whether the stated author signed the suspicion. Applies only to `SimKey` signatures. */
export function isMeant(accusation: SuspicionReport): boolean {
  return meant.has(accusation);
}

/** @returns undefined if the broadcast was modified after signing */
function signerOf(news: Broadcast): string | undefined {
  const signed = signatures.get(news.signature);
  if (signed === undefined) return undefined;
  const said = saidBy(news);
  if (signed.genuine === said) return signed.signer;
  if (signed.text !== textOf(news)) return undefined;
  signed.genuine = said;
  return signed.signer;
}

function saidBy(news: Broadcast): object {
  if (news.kind === 'alive') return news.card;
  if (news.kind === 'accused') return news.accusation;
  return news.kind === 'event' ? news.event : news;
}

function textOf(news: Unsigned<Broadcast>): string {
  switch (news.kind) {
    case 'alive':
      return JSON.stringify(news.card);
    case 'left':
      return JSON.stringify([news.id, news.incarnation, news.by]);
    case 'accused':
      return JSON.stringify(news.accusation);
    case 'event':
      return JSON.stringify(news.event);
  }
}
