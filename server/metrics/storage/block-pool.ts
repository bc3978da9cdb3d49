/** The first four bytes link to the next block. */
export const BLOCK_BYTES = 128;
export const LINK_BYTES = 4;

/** Block numbers start at 1. */
export const NO_BLOCK = 0;

/** A slab is 256 KiB. */
const SLAB_BITS = 11;
const SLAB_MASK = 2 ** SLAB_BITS - 1;

/**
 * Allocates chains of small blocks, after Bonwick's slab allocator (USENIX 1994). With a million
 * series, per-series arrays would cost more than their samples, be copied on growth, and fragment
 * the heap every hour. Freed blocks are reused first, so each hour reuses the previous one's
 * memory.
 */
export class BlockPool {
  readonly #slabs: DataView[] = [];
  #madeBlocks = 0;
  #usedBlocks = 0;
  #free = NO_BLOCK;

  /** The size of the allocated blocks. */
  get usedBytes(): number {
    return this.#usedBlocks * BLOCK_BYTES;
  }

  /** Allocates a block after `before`. NO_BLOCK starts a new chain. */
  take(before: number): number {
    const block = this.#free === NO_BLOCK ? this.#make() : this.#free;
    this.#free = this.next(block);
    this.#link(block, NO_BLOCK);
    if (before !== NO_BLOCK) this.#link(before, block);
    this.#usedBlocks += 1;
    return block;
  }

  /** Frees a whole chain. */
  release(first: number): void {
    for (let block = first; block !== NO_BLOCK;) {
      const next = this.next(block);
      this.#link(block, this.#free);
      this.#free = block;
      this.#usedBlocks -= 1;
      block = next;
    }
  }

  next(block: number): number {
    return this.slabOf(block).getUint32(startOf(block), true);
  }

  /** The slab that contains a block, at offset `startOf`. */
  slabOf(block: number): DataView {
    return this.#slabs[block >>> SLAB_BITS] as DataView;
  }

  #link(block: number, next: number): void {
    this.slabOf(block).setUint32(startOf(block), next, true);
  }

  #make(): number {
    this.#madeBlocks += 1;
    const block = this.#madeBlocks;
    this.#slabs[block >>> SLAB_BITS] ??= new DataView(new ArrayBuffer(BLOCK_BYTES << SLAB_BITS));
    return block;
  }
}

/** Where a block begins in its slab. */
export function startOf(block: number): number {
  return (block & SLAB_MASK) * BLOCK_BYTES;
}
