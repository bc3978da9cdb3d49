import { readFileSync } from 'node:fs';
import { decodeTextBytes } from '@/common/base/decode-text';

/** @throws {AppError} INVALID for an encoding that `decodeTextBytes` does not support */
export function decodeTextFile(path: string): string {
  return decodeTextBytes(readFileSync(path), path);
}
