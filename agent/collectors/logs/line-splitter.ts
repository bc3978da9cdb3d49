import { isUtf8 } from 'node:buffer';
import { LINE_BYTES_MAX, type LogLine } from './log-reading';

/** UTF-32 reads as UTF-16 with a NUL between its characters. */
export const WIDE_ENCODINGS = ['utf-16le', 'utf-16be'] as const;

export type WideEncoding = (typeof WIDE_ENCODINGS)[number];

interface Split {
  readonly line: LogLine;
  /** The offset after it. */
  readonly end: number;
}

const LINE_FEED = 10;
/** Text in a narrow encoding has no control character below the tab. */
const TAB = 9;
const SAMPLE_BYTES = 64;
const MARKS: Readonly<Record<string, WideEncoding>> = { fffe: 'utf-16le', feff: 'utf-16be' };

/** Splits chunks into lines. It detects the encoding of each line, because writers mix them. */
export class LineSplitter {
  /** The wide encoding that the text has used so far. */
  encoding: WideEncoding | undefined;
  /** The bytes of all lines returned. */
  consumedBytes = 0;
  #rest: Buffer = Buffer.alloc(0);
  /** The rest continues a line that is not returned. */
  #isFragment: boolean;

  constructor(encoding?: WideEncoding, isFragment = false) {
    this.encoding = encoding;
    this.#isFragment = isFragment;
  }

  /** The bytes after the last line break. */
  get rest(): Buffer {
    return this.#rest;
  }

  *lines(chunk: Buffer): Generator<LogLine> {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    // Almost all logs are plain, which spares the detection for each line.
    const isPlain = this.encoding === undefined && !bytes.includes(0) && isUtf8(bytes);
    const before = this.consumedBytes;
    let start = 0;
    for (;;) {
      start = afterZeros(bytes, start);
      const next = (isPlain && plainLine(bytes, start)) || this.#line(bytes, start);
      if (next === undefined) break;
      const wasFragment = this.#isFragment;
      start = next.end;
      this.#isFragment = next.line.isCut === true;
      this.consumedBytes = before + start;
      if (!wasFragment) yield next.line;
    }
    this.consumedBytes = before + start;
    this.#rest = bytes.subarray(start);
  }

  /** Reads bytes that end without a line break. */
  unterminated(bytes: Buffer): LogLine {
    const start = afterZeros(bytes, 0);
    return decode(bytes.subarray(start), this.#encodingAt(bytes, start));
  }

  #line(bytes: Buffer, start: number): Split | undefined {
    const expected = this.#encodingAt(bytes, start);
    const found = endOfLine(bytes, start, expected);
    if (found !== undefined)
      return { line: decode(bytes.subarray(start, found.at), found.encoding), end: found.at };
    const end = start + LINE_BYTES_MAX;
    if (bytes.length <= end) return undefined;
    return { line: { ...decode(bytes.subarray(start, end), expected), isCut: true }, end };
  }

  #encodingAt(bytes: Buffer, start: number): WideEncoding | undefined {
    const lineFeed = bytes.indexOf(LINE_FEED, start);
    const end = lineFeed === -1 ? bytes.length : lineFeed + 1;
    const sample = bytes.subarray(start, Math.min(end + 1, start + SAMPLE_BYTES));
    const line = bytes.subarray(start, end);
    const evident = encodingOf(sample) ?? (isWideEnding(line, bytes[end]) ? 'utf-16le' : undefined);
    if (sample.length >= 4) this.encoding = evident ?? this.encoding;
    return evident ?? (line.length > 5 && isNarrowText(line) ? undefined : this.encoding);
  }
}

/** Reads a byte order mark, or finds the high bytes of Latin, Greek and Cyrillic letters. */
export function encodingOf(sample: Buffer): WideEncoding | undefined {
  const marked = MARKS[sample.toString('hex', 0, 2)];
  if (marked !== undefined) return marked;
  const units = sample.length >> 1;
  let [even, odd] = [0, 0];
  for (let at = 0; at < 2 * units; at += 2) {
    even += Number((sample[at] ?? TAB) < TAB);
    odd += Number((sample[at + 1] ?? TAB) < TAB);
  }
  if (even === odd || 2 * Math.max(even, odd) <= units) return undefined;
  return odd > even ? 'utf-16le' : 'utf-16be';
}

function plainLine(bytes: Buffer, start: number): Split | undefined {
  const end = bytes.indexOf(LINE_FEED, start) + 1;
  return end === 0
    ? undefined
    : { line: { text: trimmed(bytes.toString('utf8', start, end)) }, end };
}

/** In Chinese UTF-16LE without any ASCII, only the line break has a zero. */
function isWideEnding(line: Buffer, next: number | undefined): boolean {
  if (next !== 0 || line.length % 2 === 0 || line.includes(0) || isUtf8(line)) return false;
  return line.filter((byte) => byte > 127).length > line.length / 8;
}

function isNarrowText(bytes: Buffer): boolean {
  return bytes.every((byte) => byte >= TAB) && isUtf8(bytes);
}

/** Skips the zeros of a truncation or a power cut, but not the first byte of UTF-16BE. */
function afterZeros(bytes: Buffer, from: number): number {
  let at = from;
  while (bytes[at] === 0 && bytes[at + 1] === 0) at += 2;
  return at;
}

/** The offset after the line break, and the encoding that the line turned out to have. */
function endOfLine(
  bytes: Buffer,
  start: number,
  encoding: WideEncoding | undefined,
): { at: number; encoding?: WideEncoding } | undefined {
  const first = bytes.indexOf(LINE_FEED, start);
  if (encoding === undefined) return first === -1 ? undefined : { at: first + 1 };
  for (let at = first; at !== -1; at = bytes.indexOf(LINE_FEED, at + 1)) {
    const [unit, zero] = encoding === 'utf-16le' ? [at, at + 1] : [at - 1, at - 1];
    if ((unit - start) % 2 === 0 && bytes[zero] === 0) return { at: unit + 2, encoding };
    // Binary output can look wide, and must not hide the text after it.
    if (at - start >= 16 && isNarrowText(bytes.subarray(at - 16, at))) return { at: first + 1 };
  }
  return undefined;
}

function decode(bytes: Buffer, encoding: WideEncoding | undefined): LogLine {
  const clean = (text: string): string => trimmed(text.replaceAll('\0', ''));
  if (encoding !== undefined) {
    const units = Buffer.from(bytes.subarray(0, bytes.length & ~1));
    return { text: clean((encoding === 'utf-16be' ? units.swap16() : units).toString('utf16le')) };
  }
  const isLegacy = !isUtf8(bytes);
  return { text: clean(bytes.toString(isLegacy ? 'latin1' : 'utf8')), isLegacy };
}

/** Removes the line break and a byte order mark. */
function trimmed(text: string): string {
  let end = text.length - Number(text.endsWith('\n'));
  while (text[end - 1] === '\r') end -= 1;
  return text.slice(Number(text.startsWith('\ufeff')), end);
}
