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

  sign(broadcast: Unsigned<Broadcast>): Signature {
    const signature = new Uint8Array(64);
    if (broadcast.kind === 'accused' && broadcast.report.accuser === this.id)
      meant.add(broadcast.report);
    signatures.set(signature, { signer: this.id, text: textOf(broadcast), genuine: undefined });
    return signature;
  }

  verify(broadcast: Broadcast, lineage: KeyLineage): boolean {
    const signer = signerOf(broadcast);
    if (broadcast.kind === 'left' && broadcast.by === 'master') return signer === MASTER;
    const owner = ownerOfKey.get(lineage.firstKey);
    return (
      signer !== undefined &&
      signer === owner &&
      (broadcast.kind !== 'alive' || broadcast.metadata.id === owner)
    );
  }
}

/** Whether the stated author signed the suspicion. Applies only to `SimKey` signatures. */
export function isSelected(report: SuspicionReport): boolean {
  return meant.has(report);
}

/** @returns undefined if the broadcast was modified after signing */
function signerOf(broadcast: Broadcast): string | undefined {
  const signed = signatures.get(broadcast.signature);
  if (signed === undefined) return undefined;
  const said = saidBy(broadcast);
  if (signed.genuine === said) return signed.signer;
  if (signed.text !== textOf(broadcast)) return undefined;
  signed.genuine = said;
  return signed.signer;
}

function saidBy(broadcast: Broadcast): object {
  if (broadcast.kind === 'alive') return broadcast.metadata;
  if (broadcast.kind === 'accused') return broadcast.report;
  return broadcast.kind === 'event' ? broadcast.event : broadcast;
}

function textOf(broadcast: Unsigned<Broadcast>): string {
  switch (broadcast.kind) {
    case 'alive':
      return JSON.stringify(broadcast.metadata);
    case 'left':
      return JSON.stringify([broadcast.id, broadcast.incarnation, broadcast.by]);
    case 'accused':
      return JSON.stringify(broadcast.report);
    case 'event':
      return JSON.stringify(broadcast.event);
  }
}
