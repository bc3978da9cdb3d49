import { createHash } from 'node:crypto';
import type { MemberKeys, Unsigned } from '@/agent/cluster/gossip/gossip-deps';
import type { Broadcast, KeyLineage, Signature } from '@/agent/cluster/gossip/message';

/** Signs with a hash instead of Ed25519: the same rules, with deterministic output. */
export class TestKeys implements MemberKeys {
  readonly id: string;
  readonly lineage: KeyLineage;

  /** @param name a word from which the ID is derived */
  constructor(name: string) {
    this.id = memberId(name);
    this.lineage = { firstKey: Buffer.from(this.id), successions: [] };
  }

  sign(broadcast: Unsigned<Broadcast>): Signature {
    return signed(broadcast, this.id);
  }

  verify(broadcast: Broadcast, lineage: KeyLineage): boolean {
    const isMaster = broadcast.kind === 'left' && broadcast.by === 'master';
    const signer = isMaster ? 'master' : Buffer.from(lineage.firstKey).toString();
    return Buffer.compare(broadcast.signature, signed(broadcast, signer)) === 0;
  }
}

/** `web` → `webaaaaaaaaaaaaaaaaaaaaaaa`. */
export function memberId(name: string): string {
  return name.replaceAll(/[^a-z2-7]/g, '').padEnd(26, 'a');
}

/** Signs as the zone master key would. */
export function signedByMaster(id: string, incarnation: number): Broadcast {
  const broadcast = { kind: 'left', id, incarnation, by: 'master' } as const;
  return { ...broadcast, signature: signed(broadcast, 'master') };
}

function signed(broadcast: Unsigned<Broadcast>, signer: string): Signature {
  const { signature: _, lineage: __, ...said } = broadcast as Record<string, unknown>;
  return createHash('sha512')
    .update(`${signer} ${JSON.stringify(said)}`)
    .digest();
}
