import type { Random } from '@/common/base/random';

/** Callbacks waiting for the response to a ping. */
export interface PendingAck {
  ack(): void;
  /** @param from the sender's address */
  nack(from: string): void;
}

const SEQUENCES = 2 ** 32;

/** Outstanding pings by sequence number. */
export class PendingAcks {
  readonly #waiting = new Map<number, PendingAck>();
  #sequence: number;

  constructor(random: Random) {
    this.#sequence = Math.floor(random.next() * SEQUENCES);
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** @returns the sequence number for the ping */
  add(awaiting: PendingAck): number {
    this.#sequence = (this.#sequence + 1) % SEQUENCES;
    this.#waiting.set(this.#sequence, awaiting);
    return this.#sequence;
  }

  remove(sequence: number): void {
    this.#waiting.delete(sequence);
  }

  ack(sequence: number): void {
    this.#waiting.get(sequence)?.ack();
  }

  nack(sequence: number, from: string): void {
    this.#waiting.get(sequence)?.nack(from);
  }

  clear(): void {
    this.#waiting.clear();
  }
}
