import { createPrivateKey } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { AppError, messageOf } from '@/common/base/errors';
import { writeFileAtomic } from '@/common/node/atomic-file';
import { newPrivateKey, type Signer, signerOf } from '@/common/node/ed25519';

/**
 * Reads or creates the key that can evict any member. It should not be stored on a node.
 * @returns the raw public key
 * @throws {AppError} INVALID if the file is not a key
 */
export function openMasterKey(path: string): Uint8Array {
  if (existsSync(path)) return readMasterKey(path, '').publicKey;
  const privateKey = newPrivateKey();
  writeFileAtomic(path, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
  return signerOf(privateKey).publicKey;
}

/**
 * @param who the member to evict
 * @throws {AppError} INVALID if the file is missing or not a master key
 */
export function readMasterKey(path: string | undefined, who: string): Signer {
  if (path === undefined) {
    throw new AppError(
      'INVALID',
      `Removing another node (${who}) requires the zone master key. Use --master-key FILE.`,
    );
  }
  try {
    const key = createPrivateKey(readFileSync(path, 'utf8'));
    if (key.asymmetricKeyType === 'ed25519') return signerOf(key);
  } catch (cause) {
    if (cause instanceof Error && 'syscall' in cause) {
      throw new AppError('INVALID', `${path} cannot be read: ${messageOf(cause)}.`, { cause });
    }
    // Reported below, because the parser's message could contain the key.
  }
  throw new AppError(
    'INVALID',
    `${path} is not a master key: expected an Ed25519 private key in PEM form, as written by "opsbro zone key master --master-key FILE".`,
  );
}
