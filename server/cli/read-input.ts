import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { decodeInput } from '@/common/base/decode-text';
import { AppError, messageOf } from '@/common/base/errors';

/**
 * Reads a file, or standard input for `-`.
 * @throws {AppError} INVALID for an unreadable file, or a terminal, which would echo a secret
 */
export function readBytes(file: string): Promise<Buffer> {
  if (file === '-') return readStandardInput();
  return readFile(file).catch((error: unknown) => {
    throw new AppError('INVALID', `Cannot read ${file}: ${messageOf(error)}.`);
  });
}

export function readStandardInput(): Promise<Buffer> {
  if (process.stdin.isTTY)
    throw new AppError('INVALID', 'Expected input from a pipe or file. Append < FILE.');
  return buffer(process.stdin);
}

export async function readSecret(file = '-'): Promise<string> {
  return secretText(await readBytes(file), file);
}

/** Drops the byte order mark and the final blank lines that editors add. Other spaces are kept. */
export function secretText(bytes: Buffer, file: string): string {
  return decodeInput(bytes, file === '-' ? 'The input' : file).replace(/^\uFEFF|[\r\n]\s*$/g, '');
}

/** A stored secret cannot be read back, so a stray space would be hard to find. */
export function secretWarnings(value: string): string[] {
  return /^[ \t]|\S[ \t]+$/m.test(value)
    ? ['Warning: the value starts or ends with a space, which was stored as part of it.']
    : [];
}
