import { createPrivateKey } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { AppError, messageOf } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';
import { newPrivateKey, type Signer, signerOf } from '@/common/node/ed25519';

/**
 * Writes a new private key as PKCS #8, readable only by its owner.
 * @throws {AppError} CONFLICT if the file exists
 */
export function createSigningKey(path: string): Signer {
  const key = newPrivateKey();
  try {
    writeFileSync(path, key.export({ type: 'pkcs8', format: 'pem' }), { flag: 'wx', mode: 0o600 });
  } catch (cause) {
    if (hasErrno(cause, 'EEXIST'))
      throw new AppError('CONFLICT', `${path} already exists. Name a new file.`);
    throw new AppError('INVALID', `Cannot write ${path}: ${messageOf(cause)}.`, { cause });
  }
  return signerOf(key);
}

/** @throws {AppError} INVALID unless the file holds an Ed25519 private key */
export function readSigningKey(path: string): Signer {
  try {
    const key = createPrivateKey(readFileSync(path));
    if (key.asymmetricKeyType !== 'ed25519') throw new Error('not an Ed25519 key');
    return signerOf(key);
  } catch (cause) {
    throw new AppError(
      'INVALID',
      `Cannot use ${path} as a signing key: ${messageOf(cause)}. Create one with "opsbro builds keygen".`,
      { cause },
    );
  }
}
