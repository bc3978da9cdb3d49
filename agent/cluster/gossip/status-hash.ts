import type { MemberStatus } from './message';

/** Push-pull splits lists into this many buckets by ID. */
export const BUCKET_COUNT = 32;

/** 64 bits in two halves. Sums of hashes are incremental and order-independent. */
export interface Hash64 {
  readonly low: number;
  readonly high: number;
}

/** Distinguishes two runs with the same ID and incarnation. */
interface DatedStatus extends MemberStatus {
  readonly bootEpochMs: number;
}

const STATE_CODES = { alive: 1, suspect: 2 } as const;

/** Excludes dead and departed members, so that they do not spread and each list expires its own. */
export function statusHash({ bootEpochMs, id, incarnation, state }: DatedStatus): Hash64 {
  if (state === 'dead' || state === 'left') return { low: 0, high: 0 };
  const halves = mix(incarnation / 2 ** 32) ^ mix(bootEpochMs ^ mix(bootEpochMs / 2 ** 32));
  const salt = Math.imul(STATE_CODES[state], 0x9e3779b1) ^ halves;
  return {
    low: mix(textHash(id, 0x811c9dc5) ^ mix(incarnation ^ salt)),
    high: mix(textHash(id, 0x5bd1e995) ^ mix((incarnation + 0x27d4eb2f) ^ salt)),
  };
}

export function bucketOf(id: string): number {
  return textHash(id, 0x811c9dc5) & (BUCKET_COUNT - 1);
}

/** FNV-1a with a final mix. */
function textHash(text: string, seed: number): number {
  let hash = seed;
  for (let at = 0; at < text.length; at++) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  }
  return mix(hash);
}

/** The MurmurHash3 finaliser: every output bit depends on every input bit. */
function mix(value: number): number {
  let mixed = value | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

/** One hash sum per bucket. Hashes can be added and subtracted. */
export class HashSums {
  readonly #halves: Uint32Array;

  constructor(count: number) {
    this.#halves = new Uint32Array(2 * count);
  }

  change(at: number, { low, high }: Hash64, sign: 1 | -1): void {
    this.#halves[2 * at] = (this.#halves[2 * at] ?? 0) + sign * low;
    this.#halves[2 * at + 1] = (this.#halves[2 * at + 1] ?? 0) + sign * high;
  }

  /** Adds another set of sums. */
  addAll(others: HashSums): void {
    for (const [at, half] of others.#halves.entries())
      this.#halves[at] = (this.#halves[at] ?? 0) + half;
  }

  at(index: number): bigint {
    const [low = 0, high = 0] = this.#halves.subarray(2 * index, 2 * index + 2);
    return (BigInt(high) << 32n) | BigInt(low);
  }
}
