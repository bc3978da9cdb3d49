import { type ZoneKey, zoneKeyOf } from './zone-key';

/**
 * `accept`: decrypt only; `use`: also encrypt; `retired`: never used again, even if listed
 * elsewhere.
 */
export const KEY_STATES = ['accept', 'use', 'retired'] as const;
export type KeyState = (typeof KEY_STATES)[number];

export interface KeyEntry {
  readonly zone: string;
  readonly bytes: Uint8Array;
  readonly state: KeyState;
}

/**
 * The keys of this agent's zone and of the zones that it communicates with. Rotation is online:
 * accept the new key everywhere, use it everywhere, then retire the old one.
 */
export class Keyring {
  #accepted = new Map<number, ZoneKey>();
  #used = new Map<string, ZoneKey>();
  #onChange: (() => void)[] = [];

  constructor(entries: readonly KeyEntry[] = []) {
    this.replace(entries);
  }

  /**
   * Replaces all keys. The first primary key of a zone wins.
   * @returns zones whose previous primary key is gone: this agent missed a rotation, so its state
   *   is untrusted
   */
  replace(entries: readonly KeyEntry[]): readonly string[] {
    const before = [...this.#used.values()];
    const isRetired = idsOf(entries.filter(({ state }) => state === 'retired'));
    const live = entries
      .filter(({ state }) => state !== 'retired')
      .map(({ zone, bytes, state }) => ({ key: zoneKeyOf(zone, bytes), state }))
      .filter(({ key }) => !isRetired.has(key.id));
    this.#accepted = new Map(live.map(({ key }) => [key.id, key]));
    const used = live.filter(({ state }) => state === 'use').reverse();
    this.#used = new Map(used.map(({ key }) => [key.zone, key]));
    for (const listener of this.#onChange) listener();
    return before.filter(({ id }) => !this.#accepted.has(id)).map(({ zone }) => zone);
  }

  /** A zone's encryption key; `undefined` if nothing may be sent to it. */
  used(zone: string): ZoneKey | undefined {
    return this.#used.get(zone);
  }

  /** The key of that id, unless it is unknown or retired. */
  accepted(id: number): ZoneKey | undefined {
    return this.#accepted.get(id);
  }

  /** Zones that have an encryption key. */
  zones(): string[] {
    return [...this.#used.keys()];
  }

  /** Signals that state derived from the keys must be discarded. */
  onChange(listener: () => void): void {
    this.#onChange.push(listener);
  }
}

function idsOf(entries: readonly KeyEntry[]): Set<number> {
  return new Set(entries.map(({ zone, bytes }) => zoneKeyOf(zone, bytes).id));
}
