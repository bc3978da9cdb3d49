import { randomInt } from 'node:crypto';
import { type Random, seededRandom } from '@/common/base/random';

/** Randomness for jitter, seeded once from the kernel. Use `node:crypto` directly for secrets. */
export function systemRandom(): Random {
  return seededRandom(randomInt(1, 2 ** 32 - 1));
}
