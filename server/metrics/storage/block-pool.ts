/** Of these the first four say which block comes next. */
export const BLOCK_BYTES = 128;
export const LINK_BYTES = 4;

/** Blocks are counted from one. */
export const NO_BLOCK = 0;

/** A slab is 256 KiB. */
const SLAB_BITS = 11;
const SLAB_MASK = 2 ** SLAB_BITS - 1;

/**
 * Memory in small blocks that are chained, after Bonwick's slab allocator (USENIX 1994). An array for each of
 * a million series would cost more than its samples, be copied whenever it grows, and leave the heap in
 * pieces each hour. Blocks that are given back are the next to be taken: one hour lives where the last one did.
 */
export class BlockPool {
  readonly #slabs: DataView[] = [];
  #madeBlocks = 0;
  #usedBlocks = 0;
  #free = NO_BLOCK;

  /** Of the blocks that were taken and not given back. */
  get usedBytes(): number {
    return this.#usedBlocks * BLOCK_BYTES;
  }

  /** A block for the end of the chain whose last is `before`; NO_BLOCK begins a chain. */
  take(before: number): number {
    const block = this.#free === NO_BLOCK ? this.#make() : this.#free;
    this.#free = this.next(block);
    this.#link(block, NO_BLOCK);
    if (before !== NO_BLOCK) this.#link(before, block);
    this.#usedBlocks += 1;
    return block;
  }

  /** Gives a whole chain back. */
  release(first: number): void {
    for (let block = first; block !== NO_BLOCK; ) {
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

  /** The memory in which a block lies, from `startOf` on. */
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
