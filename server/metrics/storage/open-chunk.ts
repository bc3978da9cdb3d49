import { newColumns } from '@/common/metrics/series/chunk-codec';
import type { Samples } from '@/common/metrics/series/samples';
import { unzigzag, zigzag } from '@/common/metrics/series/zigzag';
import { BLOCK_BYTES, type BlockPool, LINK_BYTES, NO_BLOCK, startOf } from './block-pool';
import { readVarint, varintBytes, writeVarint } from './varint';

const HOUR_MS = 3_600_000;

/** Value encodings, relative to the previous value. */
const [SAME, WHOLES, HUNDREDTHS, DOUBLE] = [0, 1, 2, 3] as const;
const FORM_BITS = 2;
const FORM_MASK = 2 ** FORM_BITS - 1;
const STEP_MAX = 2 ** 30;

/** A sample needs at most twelve bytes and never spans blocks. */
const FILLED_MAX = BLOCK_BYTES - 12;

/**
 * One series' samples for an hour, losslessly delta-encoded in arrival order (Pelkonen et al.,
 * "Gorilla", VLDB 2015, §4.1, but byte-aligned). An unchanged value takes one byte, and a small
 * change two or three.
 *
 *     head    varint: zigzag delta-of-delta of the time, with the value encoding in the low bits
 *     value   nothing; a zigzag varint delta in integers or hundredths; or f64
 */
export class OpenChunk {
  readonly seriesId: number;
  /** Hours since the epoch. */
  readonly hour: number;
  /** The series' next older chunk, which is unsealed or backfilled. */
  earlier: OpenChunk | undefined;
  readonly #pool: BlockPool;
  #count = 0;
  #first = NO_BLOCK;
  #last = NO_BLOCK;
  /** Bytes used in the last block. */
  #filled = BLOCK_BYTES;
  #offsetMs = 0;
  #distanceMs = 0;
  #value = 0;

  constructor(pool: BlockPool, seriesId: number, hour: number) {
    this.#pool = pool;
    this.seriesId = seriesId;
    this.hour = hour;
  }

  get count(): number {
    return this.#count;
  }

  /** @param offsetMs whole milliseconds since the hour began */
  append(offsetMs: number, value: number): void {
    if (this.#filled > FILLED_MAX) this.#extend();
    const slab = this.#pool.slabOf(this.#last);
    const start = startOf(this.#last);
    const distanceMs = offsetMs - this.#offsetMs;
    const form = formOf(this.#value, value);
    const head = (zigzag(distanceMs - this.#distanceMs) << FORM_BITS) | form;
    let end = writeVarint(slab, start + this.#filled, head);
    if (form === DOUBLE) {
      slab.setFloat64(end, value, true);
      end += 8;
    } else if (form !== SAME) {
      end = writeVarint(slab, end, zigzag(stepOf(form, this.#value, value)));
    }
    this.#filled = end - start;
    this.#offsetMs = offsetMs;
    this.#distanceMs = distanceMs;
    this.#value = value;
    this.#count += 1;
  }

  /**
   * All samples in arrival order.
   * @param roomFor allocates two columns of the given length
   */
  read(roomFor = newColumns): Samples {
    const samples = roomFor(this.#count);
    const { times, values } = samples;
    let atMs = this.hour * HOUR_MS;
    let distanceMs = 0;
    let value = 0;
    let index = 0;
    for (let block = this.#first; block !== NO_BLOCK; block = this.#pool.next(block)) {
      const slab = this.#pool.slabOf(block);
      const last = startOf(block) + FILLED_MAX;
      for (let at = startOf(block) + LINK_BYTES; at <= last && index < times.length; index++) {
        const head = readVarint(slab, at);
        const form = head & FORM_MASK;
        at += varintBytes(head);
        if (form === DOUBLE) {
          value = slab.getFloat64(at, true);
          at += 8;
        } else if (form !== SAME) {
          const step = readVarint(slab, at);
          value = stepped(form, value, unzigzag(step));
          at += varintBytes(step);
        }
        distanceMs += unzigzag(head >>> FORM_BITS);
        atMs += distanceMs;
        times[index] = atMs;
        values[index] = value;
      }
    }
    return samples;
  }

  /** Frees the chunk's memory and resets it. */
  clear(): void {
    this.#pool.release(this.#first);
    this.#first = NO_BLOCK;
    this.#last = NO_BLOCK;
    this.#filled = BLOCK_BYTES;
    this.#count = 0;
    this.#offsetMs = 0;
    this.#distanceMs = 0;
    this.#value = 0;
  }

  #extend(): void {
    this.#last = this.#pool.take(this.#last);
    if (this.#first === NO_BLOCK) this.#first = this.#last;
    this.#filled = LINK_BYTES;
  }
}

/** The shortest lossless encoding. */
function formOf(before: number, value: number): number {
  if (isSame(before, value)) return SAME;
  if (isReached(WHOLES, before, value)) return WHOLES;
  return isReached(HUNDREDTHS, before, value) ? HUNDREDTHS : DOUBLE;
}

function isReached(form: number, before: number, value: number): boolean {
  const step = stepOf(form, before, value);
  return Math.abs(step) < STEP_MAX && isSame(stepped(form, before, step), value);
}

/** `Object.is` alone is a call out of compiled code, and among finite numbers it differs for zeros only. */
function isSame(one: number, other: number): boolean {
  return one === other && (one !== 0 || Object.is(one, other));
}

/** Truncated to 32 bits, so a larger delta fails to reproduce its value. */
function stepOf(form: number, before: number, value: number): number {
  return (form === WHOLES ? value - before : hundredths(value) - hundredths(before)) | 0;
}

function stepped(form: number, before: number, step: number): number {
  return form === WHOLES ? before + step : (hundredths(before) + step) / 100;
}

/** `Math.round` branches on its input, which is unpredictable for measurements. */
function hundredths(value: number): number {
  return Math.floor(value * 100 + 0.5);
}
