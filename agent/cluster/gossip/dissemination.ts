import { broadcastKey } from './broadcast';
import type { Broadcast } from './message';

/** Priority in a full packet: this member's own broadcasts, then suspicions. */
export const RANKS = { own: 0, suspicion: 1, other: 2 } as const;
type Rank = (typeof RANKS)[keyof typeof RANKS];

interface Item {
  readonly key: string;
  readonly broadcast: Broadcast;
  readonly sizeBytes: number;
  readonly rank: Rank;
  transmits: number;
}

/** The minimum size of a broadcast. */
const BROADCAST_BYTES_MIN = 64;
/** Broadcasts that may fail to fit before a packet is considered full. */
const MISFITS_MAX = 6;
const ITEMS_MAX = 16_384;
/** More broadcasts than a few packets can hold. */
const STORM_SIZE = 64;

/**
 * The broadcast queue: least-sent first, until the transmit limit (SWIM §4.1). Indexed by rank and
 * count, so that filling a packet costs time in proportion to its size.
 */
export class Dissemination {
  readonly #items = new Map<string, Item>();
  readonly #ranks: Set<Item>[][] = [[], [], []];
  readonly #large = new Map<string, Item>();
  readonly #packetBytesMax: number;
  readonly #sizeOf: (broadcast: Broadcast) => number;

  /** @param packetBytesMax larger broadcasts are sent over streams */
  constructor(packetBytesMax: number, sizeOf: (broadcast: Broadcast) => number) {
    this.#packetBytesMax = packetBytesMax;
    this.#sizeOf = sizeOf;
  }

  /** Whether the broadcast is still queued. */
  has(key: string): boolean {
    return this.#items.has(key);
  }

  get isEmpty(): boolean {
    return this.#items.size === 0;
  }

  get size(): number {
    return this.#items.size;
  }

  /** The number of broadcasts too large for a packet. */
  get largeCount(): number {
    return this.#large.size;
  }

  add(broadcast: Broadcast, rank: Rank): void {
    const key = broadcastKey(broadcast);
    this.drop(key);
    if (this.#items.size >= ITEMS_MAX) this.#dropOften();
    const item = { key, broadcast, sizeBytes: this.#sizeOf(broadcast), rank, transmits: 0 };
    this.#items.set(key, item);
    this.#place(item);
  }

  /** Removes an obsolete broadcast. */
  drop(key: string): void {
    const item = this.#items.get(key);
    if (item === undefined) return;
    this.#items.delete(key);
    this.#displace(item);
  }

  /**
   * Another member sent it too. With a long queue this counts as a transmission, which halves the
   * cost of a storm such as a zone restart.
   */
  noteReceived(key: string, transmitsMax: number): void {
    if (this.#items.size < STORM_SIZE) return;
    const item = this.#items.get(key);
    if (item !== undefined) this.#sent(item, transmitsMax);
  }

  /** @returns the broadcasts that fit into `bytesMax`, counted as sent */
  take(bytesMax: number, transmitsMax: number): Broadcast[] {
    const selected = this.#fitting(bytesMax);
    for (const item of selected) this.#sent(item, transmitsMax);
    return selected.map(({ broadcast }) => broadcast);
  }

  /** @returns broadcasts too large for a packet, counted as sent */
  takeLarge(bytesMax: number, transmitsMax: number): Broadcast[] {
    let bytesLeft = bytesMax;
    const selected = [...this.#large.values()].filter(({ sizeBytes }) => {
      bytesLeft -= sizeBytes;
      return bytesLeft >= 0;
    });
    for (const item of selected) this.#sent(item, transmitsMax);
    return selected.map(({ broadcast }) => broadcast);
  }

  #fitting(bytesMax: number): Item[] {
    const bag = new Bag(bytesMax);
    for (const counts of this.#ranks) {
      for (const items of counts) {
        if (items.size > 0 && !bag.fill(items)) return bag.items;
      }
    }
    return bag.items;
  }

  #sent(item: Item, transmitsMax: number): void {
    this.#displace(item);
    item.transmits += 1;
    if (item.transmits >= transmitsMax) this.#items.delete(item.key);
    else this.#place(item);
  }

  #place(item: Item): void {
    if (item.sizeBytes > this.#packetBytesMax) {
      this.#large.set(item.key, item);
      return;
    }
    const counts = this.#ranks[item.rank] ?? [];
    for (let count = counts.length; count <= item.transmits; count++) counts.push(new Set());
    counts[item.transmits]?.add(item);
  }

  #displace(item: Item): void {
    if (item.sizeBytes > this.#packetBytesMax) this.#large.delete(item.key);
    else this.#ranks[item.rank]?.[item.transmits]?.delete(item);
  }

  /** Evicts the most-sent broadcast of the lowest priority, which peers most likely know. */
  #dropOften(): void {
    for (const counts of this.#ranks.toReversed()) {
      for (const items of counts.toReversed()) {
        const [first] = items;
        if (first === undefined) continue;
        this.drop(first.key);
        return;
      }
    }
  }
}

/** The broadcasts selected for one packet. */
class Bag {
  readonly items: Item[] = [];
  #bytesLeft: number;
  #misfits = 0;

  constructor(bytesMax: number) {
    this.#bytesLeft = bytesMax;
  }

  /** @returns whether more may be tried */
  fill(items: Iterable<Item>): boolean {
    for (const item of items) {
      if (this.#bytesLeft < BROADCAST_BYTES_MIN || this.#misfits > MISFITS_MAX) return false;
      if (item.sizeBytes > this.#bytesLeft) this.#misfits += 1;
      else {
        this.#bytesLeft -= item.sizeBytes;
        this.items.push(item);
      }
    }
    return true;
  }
}
