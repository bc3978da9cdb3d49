import { statSync } from 'node:fs';
import { decodeTextFile } from '@/common/node/decode-text-file';

const BYTES_MAX = 1_048_576;

/**
 * Reads a text file of limited size.
 * @param kind for the error message, such as `pack file`
 * @throws {Error} if the file is unreadable, too large or in another encoding
 */
export function readTextFile(path: string, kind: string): string {
  const { size } = statSync(path);
  if (size > BYTES_MAX) {
    throw new Error(`${path} has ${size} bytes; the maximum for a ${kind} is ${BYTES_MAX}`);
  }
  return decodeTextFile(path);
}
