/**
 * The offset after the `}}` that closes the `{{` at `start`. Defaults may contain strings, dicts
 * and nested references.
 * @returns `undefined` if unclosed
 */
export function referenceEnd(source: string, start: number, limit: number): number | undefined {
  // A bare default such as `don't know` has an unmatched quote.
  const within = { source, start: start + 2, limit, close: '}}' };
  return scan({ ...within, quotes: true }) ?? scan({ ...within, quotes: false });
}

/** The offset after `close` for the two-character template delimiter at `start`. */
export function markEnd(source: string, start: number, close: '}}' | '%}'): number | undefined {
  return scan({ source, start: start + 2, limit: source.length, close, quotes: true });
}

interface Scan {
  readonly source: string;
  readonly start: number;
  readonly limit: number;
  readonly close: string;
  readonly quotes: boolean;
}

function scan({ source, start, limit, close, quotes }: Scan): number | undefined {
  let depth = 0;
  let at = start;
  while (at < limit && depth >= 0) {
    const character = source.charAt(at);
    const isQuote = quotes && QUOTES.has(character);
    if (depth === 0 && source.startsWith(close, at)) return at + 2 <= limit ? at + 2 : undefined;
    depth += DEPTH.get(character) ?? 0;
    at = isQuote ? quoteEnd(source, at, limit) : at + 1;
  }
  return undefined;
}

const QUOTES: ReadonlySet<string> = new Set(['"', "'"]);

const DEPTH: ReadonlyMap<string, number> = new Map([
  ['{', 1],
  ['}', -1],
]);

/** The offset after the closing quote; `limit` if unclosed. */
function quoteEnd(source: string, start: number, limit: number): number {
  const quote = source.charAt(start);
  let at = start + 1;
  while (at < limit && source.charAt(at) !== quote) at += source.charAt(at) === '\\' ? 2 : 1;
  return Math.min(at + 1, limit);
}
