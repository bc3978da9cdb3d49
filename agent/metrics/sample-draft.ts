import { frameRecord } from './frame-record';

interface Frame {
  readonly slots: number[];
  readonly values: number[];
}

/** Samples waiting for the journal, grouped by timestamp. */
export class SampleDraft {
  readonly #frames = new Map<number, Frame>();

  add(atMs: number, slot: number, value: number): void {
    let frame = this.#frames.get(atMs);
    if (frame === undefined) {
      frame = { slots: [], values: [] };
      this.#frames.set(atMs, frame);
    }
    frame.slots.push(slot);
    frame.values.push(value);
  }

  /** Oldest first. */
  records(): Buffer[] {
    return [...this.#frames]
      .sort(([a], [b]) => a - b)
      .map(([atMs, { slots, values }]) => frameRecord(atMs, slots, values));
  }
}
