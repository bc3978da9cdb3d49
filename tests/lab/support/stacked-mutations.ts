import type { Random } from '@/common/base/random';

type Below = (end: number) => number;
/**
 * Mutates in place.
 * @returns the new length
 */
type Mutation = (bytes: Buffer, length: number, below: Below, other: Uint8Array) => number;

const STACKS = [1, 1, 2, 2, 3, 4, 6, 8];
const SIZE_BYTES_MAX = 65_536;
/** Boundary values for lengths and counts, as fixed-width integers and varints. */
const EDGES = '00 01 7f 80 ff ffff 00000000 7fffffff ffffffff ffffffff0f ffffffffffffffff7f'
  .split(' ')
  .map((hex) => Buffer.from(hex, 'hex'));

/** Half of the mutations hit the first bytes, which determine how the rest is parsed. */
const placeIn = (length: number, below: Below) =>
  below(below(2) === 0 ? Math.min(length, 40) : length);

const flip: Mutation = (bytes, length, below) => {
  const at = placeIn(length, below);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << below(8));
  return length;
};

const nudge: Mutation = (bytes, length, below) => {
  const at = placeIn(length, below);
  bytes[at] = (bytes[at] ?? 0) + below(9) - 4;
  return length;
};

const overwrite: Mutation = (bytes, length, below) => {
  const at = placeIn(length, below);
  return Math.max(length, at + (EDGES[below(EDGES.length)]?.copy(bytes, at) ?? 0));
};

const cut: Mutation = (_, length, below) => below(length + 1);

const splice: Mutation = (bytes, length, below, other) => {
  const at = below(length + 1);
  const tail = other.subarray(below(other.length + 1)).subarray(0, bytes.length - at);
  bytes.set(tail, at);
  return at + tail.length;
};

/** Duplicates or drops some bytes. */
const shift: Mutation = (bytes, length, below) => {
  const source = below(length + 1);
  const target = Math.max(0, source + below(81) - 40);
  bytes.copyWithin(target, source, length);
  return Math.min(bytes.length, length + target - source);
};

const extend: Mutation = (bytes, length, below) => {
  const end = Math.min(bytes.length, length + 1 + below(20));
  for (let at = length; at < end; at++) bytes[at] = below(256);
  return end;
};

const MUTATIONS = [flip, flip, nudge, overwrite, cut, splice, shift, extend];

/** Favours short inputs, like libFuzzer, since most bytes of a long one stay unmutated. */
function turnsOf({ length }: Uint8Array): number {
  return Math.ceil((2_000 / Math.max(length, 100)) ** 2);
}

/** Applies one to eight stacked mutations to corpus inputs, without coverage guidance. */
export class StackedMutations {
  readonly #corpus: readonly Uint8Array[];
  readonly #below: Below;
  readonly #bytes = Buffer.alloc(SIZE_BYTES_MAX);

  constructor(corpus: readonly Uint8Array[], random: Random) {
    this.#corpus = corpus.flatMap((input) => Array.from({ length: turnsOf(input) }, () => input));
    this.#below = (end) => Math.floor(random.next() * end);
  }

  /** The buffer is valid until the next call. */
  next(): Buffer {
    const first = this.#pick();
    this.#bytes.set(first);
    let { length } = first;
    for (let left = STACKS[this.#below(STACKS.length)] ?? 1; left > 0; left--) {
      const mutation = MUTATIONS[this.#below(MUTATIONS.length)] ?? flip;
      length = mutation(this.#bytes, length, this.#below, this.#pick());
    }
    return this.#bytes.subarray(0, length);
  }

  #pick(): Uint8Array {
    const input = this.#corpus[this.#below(this.#corpus.length)];
    if (input === undefined) throw new Error('the corpus is empty');
    return input;
  }
}
