/** The byte range [start, end). */
export interface Span {
  readonly view: DataView;
  readonly start: number;
  readonly end: number;
}

/** An entry is a u32 value, a u32 key length and the key. */
const HEAD_BYTES = 8;
/** An offset at which no entry starts. */
const EMPTY = 0;

/** Bounds the cost of deliberate collisions. Accidental ones rarely reach it. */
const PROBES_MAX = 32;
/** The sentinel for an exhausted probe limit. */
const CROWDED = -1;

/**
 * Maps byte keys to 32-bit integers by open addressing with linear probing (Knuth, TAOCP 3, §6.4).
 * A `Map` lookup needs a string, which costs more than storing the sample. For caches only: keys
 * with too many collisions are dropped.
 */
export class ByteMap {
  /** Entry offsets. The load factor is at most 0.5. */
  #slots = new Uint32Array(16);
  #entries = new DataView(new ArrayBuffer(256));
  #end = EMPTY + 1;
  #size = 0;
  /** The entry after the last hit. Senders repeat their order, so trying it first saves most hashing. */
  #next = EMPTY + 1;

  /** The total size of keys and values. */
  get sizeBytes(): number {
    return this.#end;
  }

  get(key: Span): number | undefined {
    const isNext = this.#next < this.#end && isSame(key, this.#keyAt(this.#next));
    const entry = isNext ? this.#next : (this.#slots[this.#slotOf(key)] ?? EMPTY);
    if (entry === EMPTY) return undefined;
    this.#next = entry + HEAD_BYTES + key.end - key.start;
    return this.#entries.getUint32(entry, true);
  }

  set(key: Span, value: number): void {
    if (2 * (this.#size + 1) > this.#slots.length) this.#spread();
    const slot = this.#slotOf(key);
    if (slot === CROWDED) return;
    if (this.#slots[slot] === EMPTY) this.#slots[slot] = this.#add(key);
    this.#entries.setUint32(this.#slots[slot] as number, value, true);
  }

  /** The key's slot, or the empty slot for inserting it. */
  #slotOf(key: Span): number {
    const mask = this.#slots.length - 1;
    const hash = hashOf(key);
    for (let probe = 0; probe < PROBES_MAX; probe++) {
      const slot = (hash + probe) & mask;
      const entry = this.#slots[slot] as number;
      if (entry === EMPTY || isSame(key, this.#keyAt(entry))) return slot;
    }
    return CROWDED;
  }

  #keyAt(entry: number): Span {
    const start = entry + HEAD_BYTES;
    return { view: this.#entries, start, end: start + this.#entries.getUint32(entry + 4, true) };
  }

  /** @returns the new entry's offset */
  #add({ view, start, end }: Span): number {
    const entry = this.#end;
    const key = new Uint8Array(view.buffer, view.byteOffset + start, end - start);
    this.#end += HEAD_BYTES + key.length;
    if (this.#end > this.#entries.byteLength) {
      const larger = new Uint8Array(2 * this.#end);
      larger.set(new Uint8Array(this.#entries.buffer));
      this.#entries = new DataView(larger.buffer);
    }
    this.#entries.setUint32(entry + 4, key.length, true);
    new Uint8Array(this.#entries.buffer).set(key, entry + HEAD_BYTES);
    this.#size += 1;
    return entry;
  }

  #spread(): void {
    const entries = this.#slots;
    this.#slots = new Uint32Array(2 * entries.length);
    for (const entry of entries) {
      const slot = entry === EMPTY ? CROWDED : this.#slotOf(this.#keyAt(entry));
      if (slot !== CROWDED) this.#slots[slot] = entry;
    }
  }
}

/** Four bytes at a time, mixed with a constant of MurmurHash3's finaliser. */
function hashOf({ view, start, end }: Span): number {
  let hash = 0;
  let at = start;
  for (; at + 4 <= end; at += 4) hash = mixed(hash ^ view.getInt32(at, true));
  for (; at < end; at++) hash = mixed(hash ^ view.getUint8(at));
  return mixed(hash ^ (end - start));
}

function mixed(word: number): number {
  const product = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  return product ^ (product >>> 13);
}

function isSame(one: Span, other: Span): boolean {
  const length = one.end - one.start;
  if (length !== other.end - other.start) return false;
  let at = 0;
  for (; at + 4 <= length; at += 4) {
    if (one.view.getInt32(one.start + at, true) !== other.view.getInt32(other.start + at, true)) {
      return false;
    }
  }
  for (; at < length; at++) {
    if (one.view.getUint8(one.start + at) !== other.view.getUint8(other.start + at)) return false;
  }
  return true;
}
