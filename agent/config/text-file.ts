import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';

const BYTES_MAX = 1_048_576;

/**
 * Reads UTF-8, or UTF-16 with a byte order mark. A line that is invalid UTF-8 is read as Windows-1252.
 * @param kind for the error message, such as `pack file`
 * @throws {Error} if the file is unreadable, too large or in another encoding
 */
export function readTextFile(path: string, kind: string): string {
  const { size } = statSync(path);
  if (size > BYTES_MAX) {
    throw new Error(`${path} has ${size} bytes; the maximum for a ${kind} is ${BYTES_MAX}`);
  }
  const bytes = readFileSync(path);
  const mark = bytes.length % 2 === 0 ? bytes.toString('hex', 0, 2) : '';
  if (mark === 'fffe') return bytes.toString('utf16le', 2);
  if (mark === 'feff') return bytes.swap16().toString('utf16le', 2);
  if (bytes.subarray(0, 2).includes(0)) {
    throw new Error(`${path} has an unsupported encoding; save it as UTF-8`);
  }
  if (isUtf8(bytes)) return bytes.toString('utf8');
  const legacy = new TextDecoder('windows-1252');
  const lines = bytes
    .toString('latin1')
    .split('\n')
    .map((line) => Buffer.from(line, 'latin1'));
  return lines
    .map((line) => (isUtf8(line) ? line.toString('utf8') : legacy.decode(line)))
    .join('\n');
}
