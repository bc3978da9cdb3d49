import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { AppError } from '@/common/base/errors';

/** @throws {AppError} INVALID for an encoding that `decodeTextBytes` does not support */
export function decodeTextFile(path: string): string {
  return decodeTextBytes(readFileSync(path), path);
}

/**
 * Reads UTF-8, or UTF-16 with a byte order mark. A line that is invalid UTF-8 is read as Windows-1252.
 * @param source names the bytes in the error
 * @throws {AppError} INVALID for another encoding
 */
export function decodeTextBytes(bytes: Buffer, source: string): string {
  const mark = bytes.length % 2 === 0 ? bytes.toString('hex', 0, 2) : '';
  if (mark === 'fffe') return bytes.toString('utf16le', 2);
  if (mark === 'feff') return Buffer.from(bytes).swap16().toString('utf16le', 2);
  if (bytes.subarray(0, 2).includes(0)) {
    throw new AppError('INVALID', `${source} has an unsupported encoding; save it as UTF-8`);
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
