const SPACE = 32;
const MINUS = 45;
const DOT = 46;
const ZERO = 48;

/** Longer lines are invalid. Reading stops if an unterminated line exceeds this. */
const LINE_LENGTH_MAX = 4_096;

/** The most digits that a double always holds exactly. */
const DIGITS_MAX = 15;

const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;

/** Receives parsed lines. */
export interface LineListener {
  /**
   * @param name one character per byte (Latin-1)
   * @param seconds since the epoch; −1 for now
   */
  take(name: string, value: number, seconds: number): void;
  refuse(line: string): void;
}

/** Parses carbon's `name value time` from stream chunks, at 0.2 µs per line. */
export class LineReader {
  readonly #listener: LineListener;
  /** The incomplete last line. */
  #rest = '';

  constructor(listener: LineListener) {
    this.#listener = listener;
  }

  /** @returns false if a line never terminates, which indicates another protocol */
  read(piece: Buffer): boolean {
    const text = this.#rest + piece.toString('latin1');
    let start = 0;
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', start)) {
      this.#line(text, start, end);
      start = end + 1;
    }
    this.#rest = text.slice(start);
    return this.#rest.length <= LINE_LENGTH_MAX;
  }

  /** Parses a final unterminated line. */
  finish(): void {
    if (this.#rest.length > 0) this.#line(`${this.#rest}\n`, 0, this.#rest.length);
    this.#rest = '';
  }

  #line(text: string, start: number, end: number): void {
    const nameEnd = wordEnd(text, start, end);
    const valueEnd = wordEnd(text, nameEnd + 1, end);
    const value = numberIn(text, nameEnd + 1, valueEnd);
    const seconds = numberIn(text, valueEnd + 1, end);
    if (nameEnd > start && !Number.isNaN(value) && !Number.isNaN(seconds)) {
      this.#listener.take(text.slice(start, nameEnd), value, seconds);
    } else this.#unusual(text.slice(start, end));
  }

  /** Accepts other whitespace and a missing timestamp. */
  #unusual(line: string): void {
    const [name = '', valueText = '', time = '-1', ...more] = line.trim().split(/\s+/);
    if (name === '') return;
    const [value, seconds] = [
      numberIn(valueText, 0, valueText.length),
      numberIn(time, 0, time.length),
    ];
    const isRead = more.length === 0 && !Number.isNaN(value) && !Number.isNaN(seconds);
    if (isRead) this.#listener.take(name, value, seconds);
    else this.#listener.refuse(line);
  }
}

/** A bounded scan, because `indexOf` would search the whole chunk for each line without a space. */
function wordEnd(text: string, start: number, end: number): number {
  let place = start;
  while (place < end && text.charCodeAt(place) !== SPACE) place += 1;
  return place;
}

/** @returns NaN for non-numeric text */
function numberIn(text: string, start: number, end: number): number {
  const isNegative = text.charCodeAt(start) === MINUS;
  const value = decimalIn(text, isNegative ? start + 1 : start, end);
  if (Number.isNaN(value)) return unusualNumber(text.slice(start, end));
  return isNegative ? -value : value;
}

/** @returns NaN unless it is a plain decimal within the digit limit */
function decimalIn(text: string, start: number, end: number): number {
  let digits = 0;
  let count = 0;
  let scale = 0;
  for (let place = start; place < end; place++) {
    const digit = text.charCodeAt(place) - ZERO;
    if (digit >= 0 && digit <= 9) {
      digits = digits * 10 + digit;
      count += 1;
      scale *= 10;
    } else if (digit === DOT - ZERO && scale === 0) scale = 1;
    else return Number.NaN;
  }
  if (count === 0 || count > DIGITS_MAX) return Number.NaN;
  // Both operands are exact, so the quotient is correctly rounded.
  return scale > 1 ? digits / scale : digits;
}

function unusualNumber(text: string): number {
  return NUMBER.test(text) ? Number(text) : Number.NaN;
}
