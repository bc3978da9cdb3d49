import type { Host } from '../host';
import { REFUSALS, type Refusal } from './refusal';

/** Accepts a line or returns the reason for rejecting it. Never throws. */
export type LineHandler = (line: string, source: string) => Refusal | undefined;

export interface IntakeOptions {
  readonly clock: Pick<Host, 'nowMs'>;
  /** The rate limit per sender. Excess lines are counted but not parsed. */
  readonly linesPerSecondMax: number;
  readonly take: LineHandler;
}

/** Line counts since the listener was opened. */
export interface IntakeReport {
  readonly taken: number;
  readonly refused: Readonly<Record<Refusal, number>>;
  /** Senders active since the previous report. */
  readonly senders: number;
  /** The last rejected line, with its sender and reason, for display. */
  readonly lastRefused: string | undefined;
}

export const LINE_BYTES_MAX = 1_024;
const SENDERS_MAX = 1_024;
const SHOWN_LENGTH = 80;
const LINE_FEED = 10;

interface Pace {
  beganMs: number;
  lines: number;
}

/** Splits a listener's input into lines, and rate-limits and counts them. */
export class Intake {
  readonly #options: IntakeOptions;
  readonly #refused = Object.fromEntries(REFUSALS.map((why) => [why, 0])) as Record<
    Refusal,
    number
  >;
  readonly #paces = new Map<string, Pace>();
  #accepted = 0;
  #lastRefused: string | undefined;

  constructor(options: IntakeOptions) {
    this.#options = options;
  }

  /** @param source address of the sender */
  packet(bytes: Buffer, source: string): void {
    const pace = this.#paceOf(source);
    let start = 0;
    while (start < bytes.length) {
      const feed = bytes.indexOf(LINE_FEED, start);
      const end = feed === -1 ? bytes.length : feed;
      if (end > start) this.#line(bytes.subarray(start, end), source, pace);
      start = end + 1;
    }
  }

  /** @param shown the text to display */
  refuse(why: Refusal, source: string, shown: string): void {
    this.#refused[why] += 1;
    this.#lastRefused = `${why} from ${source}: ${visible(shown)}`;
  }

  report(): IntakeReport {
    const senders = this.#paces.size;
    this.#paces.clear();
    const refused = { ...this.#refused };
    return { taken: this.#accepted, refused, senders, lastRefused: this.#lastRefused };
  }

  #line(bytes: Buffer, source: string, pace: Pace): void {
    pace.lines += 1;
    if (pace.lines > this.#options.linesPerSecondMax) {
      // Skip parsing, to keep floods cheap.
      this.#refused.too_fast += 1;
      return;
    }
    if (bytes.length > LINE_BYTES_MAX) {
      this.refuse('too_long', source, bytes.toString('utf8', 0, SHOWN_LENGTH));
      return;
    }
    const line = bytes.toString('utf8').trim();
    if (line === '') return;
    const refusal = this.#options.take(line, source);
    if (refusal === undefined) this.#accepted += 1;
    else this.refuse(refusal, source, line);
  }

  /** Senders beyond the maximum share one rate limit. */
  #paceOf(source: string): Pace {
    const nowMs = this.#options.clock.nowMs();
    const key = this.#paces.has(source) || this.#paces.size < SENDERS_MAX ? source : '';
    const pace = this.#paces.get(key) ?? { beganMs: nowMs, lines: 0 };
    this.#paces.set(key, pace);
    if (nowMs - pace.beganMs >= 1_000) {
      pace.beganMs = nowMs;
      pace.lines = 0;
    }
    return pace;
  }
}

/** Sanitises terminal control characters. */
function visible(text: string): string {
  const plain = text.slice(0, SHOWN_LENGTH).replace(/[\p{C}\p{Z}]+/gu, ' ');
  return text.length > SHOWN_LENGTH ? `${plain}…` : plain;
}
