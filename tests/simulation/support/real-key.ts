import type { MemberKeys } from '@/agent/cluster/gossip/gossip-deps';
import { lineageOf } from '@/agent/cluster/gossip/key-lineage';
import { MemberSignatures } from '@/agent/cluster/gossip/member-signature';
import { signerOfSeed } from '@/common/node/ed25519';
import { chance } from './chance';

/** An Ed25519 key, as in real agents. */
export function realKey(seed: number, index: number): MemberKeys {
  const random = chance(seed, `key ${index}`);
  const signer = signerOfSeed(Uint8Array.from({ length: 32 }, () => random.next() * 256));
  return new MemberSignatures({ signer, lineage: lineageOf(signer.publicKey) });
}
