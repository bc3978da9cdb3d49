import { isUtf8 } from 'node:buffer';
import { decodeText } from '@/common/base/decode-text';
import { AppError } from '@/common/base/errors';
import { SECRET_LENGTH_MAX } from '@/common/base/parameter';
import type { PackSecret } from '@/common/packs/parameters/pack-secret';
import { readBytes, secretText, secretWarnings } from './read-input';

export interface SecretInput {
  readonly secret: Pick<PackSecret, 'value' | 'encoding'>;
  /** What the operator should know about how it was read. */
  readonly notes: readonly string[];
}

/** Base64 and its mark must fit a secret. */
const BYTES_MAX = 3 * Math.floor((SECRET_LENGTH_MAX - 1) / 4);
const CONTROL = /(?![\t\r\n])\p{Cc}/u;
/** What a password in Windows-1252 usually has beside ASCII. */
const WESTERN = /[\p{L}€£§°]/gu;
const HINT = 'To store the bytes unchanged, add --binary.';

/** Reads text, or bytes if they are requested or cannot be text. */
export async function readPackSecret(file: string, isBinary: boolean): Promise<SecretInput> {
  const bytes = await readBytes(file);
  if (isBinary || looksBinary(bytes)) {
    if (bytes.length > BYTES_MAX)
      throw new AppError(
        'INVALID',
        `A binary secret can have ${BYTES_MAX} bytes; this has ${bytes.length}.`,
      );
    const secret = { value: bytes.toString('base64'), encoding: 'base64' } as const;
    return {
      secret,
      notes: [`The value is binary, and was stored unchanged: ${bytes.length} bytes.`],
    };
  }
  try {
    const value = secretText(bytes, file);
    const converted = isUtf8(bytes) ? [] : [`Warning: the value was converted to UTF-8. ${HINT}`];
    return { secret: { value }, notes: [...converted, ...secretWarnings(value)] };
  } catch (error) {
    throw AppError.is(error)
      ? new AppError('INVALID', `${error.message.replace(/\.$/, '')}. ${HINT}`)
      : error;
  }
}

function looksBinary(bytes: Buffer): boolean {
  if (isUtf8(bytes)) return false;
  const text = decodeText(bytes);
  // UTF-16 without a byte order mark is text in which every other byte is zero.
  if (text.split('\0').length > text.length / 3) return false;
  const hasMark = ['fffe', 'feff'].includes(bytes.toString('hex', 0, 2));
  if (CONTROL.test(text)) return true;
  if (hasMark) return false;
  const foreign = text.replace(/\p{ASCII}/gu, '');
  const symbols = foreign.replace(WESTERN, '');
  return (
    symbols.length > Math.max(1, text.length / 10) || foreign.length > Math.max(4, text.length / 3)
  );
}
