import { createHash } from 'node:crypto';
import { BoundedCache } from '@/common/base/bounded-cache';
import { isSignedBy } from '@/common/node/ed25519';

const KNOWN_MAX = 4_096;

/**
 * Caches verified signatures. Each entry of a node carries the proofs of all its key rotations,
 * which then need verifying only once.
 */
export class KnownSignatures {
  readonly #right = new BoundedCache<string, true>(KNOWN_MAX);
  readonly #check: typeof isSignedBy;

  constructor(check = isSignedBy) {
    this.#check = check;
  }

  readonly isRight: typeof isSignedBy = (publicKey, bytes, signature) => {
    const hash = createHash('sha256').update(publicKey).update(signature).update(bytes);
    const name = hash.digest('base64');
    if (this.#right.get(name) === true) return true;
    return this.#check(publicKey, bytes, signature) && this.#right.put(name, true);
  };
}
