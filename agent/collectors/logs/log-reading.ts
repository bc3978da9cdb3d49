/** Only this much of a line is searched. */
export const LINE_BYTES_MAX = 16_384;

/** Receives a line, and returns false to leave the following ones for the next run. */
export type OnLine = (line: string) => boolean;

/** What one run could not read. */
export interface LogReading {
  /** Times that unread lines were dropped in a flood. */
  gaps: number;
  skippedBytes: number;
  longLines: number;
  /** Lines remain for the next run. */
  isBehind: boolean;
}

export function newReading(): LogReading {
  return { gaps: 0, skippedBytes: 0, longLines: 0, isBehind: false };
}

interface Line {
  readonly text: string;
  /** The full length, with the line break. */
  readonly sizeBytes: number;
}

/** Splits chunks into complete lines, and keeps at most `bytesMax` of each. */
export class LineSplitter {
  readonly #bytesMax: number;
  #head: Buffer = Buffer.alloc(0);
  #pendingBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  *lines(chunk: Buffer): Generator<Line> {
    let start = 0;
    for (let end = chunk.indexOf(10); end !== -1; end = chunk.indexOf(10, start)) {
      const text =
        this.#pendingBytes === 0
          ? chunk.toString('utf8', start, Math.min(end, start + this.#bytesMax))
          : this.#joined(chunk.subarray(start, end)).toString('utf8');
      const sizeBytes = this.#pendingBytes + end + 1 - start;
      this.#pendingBytes = 0;
      start = end + 1;
      yield { text: text.endsWith('\r') ? text.slice(0, -1) : text, sizeBytes };
    }
    this.#head = this.#joined(chunk.subarray(start));
    this.#pendingBytes += chunk.length - start;
  }

  #joined(rest: Buffer): Buffer {
    const head = this.#head.subarray(0, this.#pendingBytes);
    return Buffer.concat([head, rest], Math.min(this.#bytesMax, head.length + rest.length));
  }
}
