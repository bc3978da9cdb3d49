import { QueryError } from '../graphite/query-error';

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  '"': '"',
  "'": "'",
};
const ESCAPE = /((?:\\x[\da-fA-F]{2}|\\[0-3][0-7]{2})+)|\\(u[\da-fA-F]{4}|U[\da-fA-F]{8}|.)/gs;

/** Decodes a string literal with Go's escapes. @throws {QueryError} for an unknown escape */
export function unquote(literal: string, at?: number): string {
  const inside = literal.slice(1, -1);
  if (literal.length < 2 || literal[0] !== literal.at(-1)) {
    throw new QueryError('Unterminated string', at);
  }
  if (literal.startsWith('`')) return inside;
  return inside.replaceAll(ESCAPE, (written, bytes: string | undefined, code: string) => {
    if (bytes !== undefined) return decodeBytes(bytes);
    const point = Number.parseInt(code.slice(1), 16);
    const decoded = point <= 0x10ffff ? String.fromCodePoint(point) : ESCAPES[code];
    if (decoded !== undefined) return decoded;
    throw new QueryError(`Unknown escape sequence ${written} in a string`, at);
  });
}

function decodeBytes(escapes: string): string {
  const bytes = Uint8Array.from(escapes.split('\\').slice(1), (code) =>
    code.startsWith('x') ? Number.parseInt(code.slice(1), 16) : Number.parseInt(code, 8),
  );
  return new TextDecoder().decode(bytes);
}
