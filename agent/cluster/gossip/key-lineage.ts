import { isSignedBy, type Signer } from '@/common/node/ed25519';
import { nodeIdOf } from '@/common/node/node-id';
import { transcript } from '@/common/protocol/transcript';
import type { KeyLineage } from './message';

/** The lineage of a member that never changed its key. */
export function lineageOf(firstKey: Uint8Array): KeyLineage {
  return { firstKey, successions: [] };
}

/** The current signing key. */
export function newestKeyOf({ firstKey, successions }: KeyLineage): Uint8Array {
  return successions.at(-1)?.publicKey ?? firstKey;
}

/** The member ID of a lineage. */
export function memberIdOf({ firstKey }: KeyLineage): string {
  return nodeIdOf(firstKey);
}

/** @param newest the lineage's current key, which endorses its successor */
export function withSuccessor(
  lineage: KeyLineage,
  newest: Signer,
  publicKey: Uint8Array,
): KeyLineage {
  const { firstKey, successions } = lineage;
  const endorsement = newest.sign(successionTranscript(lineage, successions.length, publicKey));
  return { firstKey, successions: [...successions, { publicKey, endorsement }] };
}

/** The lineage truncated at that key; `undefined` if it does not contain the key. */
export function lineageUpTo(lineage: KeyLineage, publicKey: Uint8Array): KeyLineage | undefined {
  const { firstKey, successions } = lineage;
  if (isSame(firstKey, publicKey)) return lineageOf(firstKey);
  const place = successions.findIndex((succession) => isSame(succession.publicKey, publicKey));
  return place < 0 ? undefined : { firstKey, successions: successions.slice(0, place + 1) };
}

/**
 * Whether each key was endorsed by its predecessor.
 * @param isRight verifies a signature; may cache
 */
export function isEndorsed(lineage: KeyLineage, isRight = isSignedBy): boolean {
  let key = lineage.firstKey;
  return lineage.successions.every(({ publicKey, endorsement }, place) => {
    const isByPrevious = isRight(key, successionTranscript(lineage, place, publicKey), endorsement);
    key = publicKey;
    return isByPrevious;
  });
}

function successionTranscript(
  { firstKey }: KeyLineage,
  place: number,
  publicKey: Uint8Array,
): Uint8Array {
  return transcript('opsbro gossip-succession v1', [firstKey, Uint8Array.of(place), publicKey]);
}

function isSame(one: Uint8Array, other: Uint8Array): boolean {
  return Buffer.compare(one, other) === 0;
}
