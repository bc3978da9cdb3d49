import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

const LENGTH_MIN = 32;
const NAME = 'session.secret';

/**
 * The secret that signs cookies and encrypts second factors, created at first start in a private
 * file. Deleting it signs all users out.
 * @param directory the server's data directory, which contains `keys/`
 * @throws {AppError} INVALID for a malformed file
 */
export function openSecret(directory: string): string {
  const keys = join(directory, 'keys');
  mkdirSync(keys, { recursive: true, mode: 0o700 });
  const file = join(keys, NAME);
  takeOver(join(directory, NAME), file);
  const found = readIfExists(file);
  if (found === undefined) {
    const secret = randomBytes(LENGTH_MIN).toString('base64url');
    writeFileAtomic(file, `${secret}\n`);
    return secret;
  }
  if (found.length < LENGTH_MIN) {
    throw new AppError(
      'INVALID',
      `${file}: expected at least ${LENGTH_MIN} characters. Delete it to generate a new one; all users must then sign in again.`,
    );
  }
  return found;
}

/** Migrates the secret from its legacy location outside the directory. */
function takeOver(old: string, file: string): void {
  if (existsSync(old) && !existsSync(file)) renameSync(old, file);
}

function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return undefined;
    throw error;
  }
}
