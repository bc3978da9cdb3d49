import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { decodeText } from '@/common/base/decode-text';
import { AppError } from '@/common/base/errors';
import { SECRET_LENGTH_MAX } from '@/common/base/parameter';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import {
  type PackSecret,
  type PackSecretKey,
  packSecretKey,
} from '@/common/packs/parameters/pack-secret';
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
const PUSH_HINT = 'To store the bytes unchanged, use "opsbro server packs secrets set --binary".';

/** Reads text, or bytes if they are requested or cannot be text. */
export async function readPackSecret(
  file: string,
  isBinary: boolean,
  hint = HINT,
): Promise<SecretInput> {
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
    const converted = isUtf8(bytes) ? [] : [`Warning: the value was converted to UTF-8. ${hint}`];
    return { secret: { value }, notes: [...converted, ...secretWarnings(value)] };
  } catch (error) {
    throw AppError.is(error)
      ? new AppError('INVALID', `${error.message.replace(/\.$/, '')}. ${hint}`)
      : error;
  }
}

/**
 * Reads the values of `--secret-file PACK.NAME=FILE`, as secrets for all nodes.
 * @param scope of the push
 * @throws {AppError} INVALID for a malformed or repeated entry, or an empty file
 */
export async function readSecretFiles(
  entries: readonly string[],
  scope: string,
): Promise<{ readonly secrets: PackSecret[]; readonly notes: readonly string[] }> {
  if (entries.length > 0 && scope !== GLOBAL_SCOPE)
    throw new AppError(
      'INVALID',
      '--secret-file needs the scope global. For a zone, use "opsbro server packs secrets set" after the push.',
    );
  const secrets: PackSecret[] = [];
  const notes: string[] = [];
  for (const entry of entries) {
    const { file, ...key } = parseEntry(entry);
    const { pack, name } = key;
    const label = `${pack}.${name}`;
    if (secrets.some((each) => each.pack === pack && each.name === name))
      throw new AppError('INVALID', `--secret-file names ${label} twice.`);
    const input = await readPackSecret(file, false, PUSH_HINT);
    if (input.secret.value === '')
      throw new AppError('INVALID', `The value of ${label} is empty. Nothing was deployed.`);
    secrets.push({ ...key, ...input.secret });
    notes.push(...input.notes.map((note) => `${label}: ${note.replace(/^Warning: /, '')}`));
  }
  return { secrets, notes };
}

/** No error quotes the entry or its file, which may be the secret itself. */
function parseEntry(entry: string): PackSecretKey & { readonly file: string } {
  const [, pack, name, file = ''] = /^([^.=]+)\.([^=]+)=(.+)$/s.exec(entry) ?? [];
  const key = packSecretKey.safeParse({ pack, name, scope: GLOBAL_SCOPE }).data;
  if (key === undefined)
    throw new AppError(
      'INVALID',
      'Invalid --secret-file. Use PACK.NAME=FILE, such as shop.password=password.txt, or - as the file for standard input.',
    );
  if (file !== '-' && !existsSync(file))
    throw new AppError(
      'INVALID',
      `The file for ${pack}.${name} does not exist. --secret-file needs a path, not the value.`,
    );
  return { ...key, file };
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
