import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes } from 'node:crypto';
import { AppError } from '@/common/base/errors';
import { openSecretFile } from '@/server/access/identity/secret-file';

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const NO_SALT = new Uint8Array();

/**
 * Encrypts passwords and tokens in the database and its backups, using a key file. Each
 * ciphertext is bound to its location, so that it cannot be moved to another.
 */
export interface SecretCipher {
  /** Creates the key before first use, so that copies of the key directory include it. */
  makeKey(): void;
  /** A keyed hash in hexadecimal, which identifies a value without helping to guess it. */
  digest(value: string): string;
  seal(place: string, value: unknown): Uint8Array<ArrayBuffer>;
  /** @throws {AppError} CONFLICT if the key is missing or different */
  open(place: string, sealed: Uint8Array): unknown;
}

/** @param directory the server's data directory */
export function openSecretCipher(directory: string): SecretCipher {
  const purpose = 'which encrypts channel settings and secrets';
  const file = openSecretFile({ directory, name: 'alerts.secret', purpose });
  const key = (use = 'opsbro alerts v1') =>
    Buffer.from(hkdfSync('sha256', file.read(), NO_SALT, use, 32));
  return {
    makeKey: () => file.makeIfMissing(),
    digest: (value) => createHmac('sha256', key('opsbro digest v1')).update(value).digest('hex'),
    seal(place, value) {
      const nonce = randomBytes(NONCE_BYTES);
      const cipher = createCipheriv(CIPHER, key(), nonce).setAAD(Buffer.from(place));
      const text = cipher.update(JSON.stringify(value), 'utf8');
      return new Uint8Array(Buffer.concat([nonce, text, cipher.final(), cipher.getAuthTag()]));
    },
    open(place, sealed) {
      const bytes = Buffer.from(sealed);
      const decipher = createDecipheriv(CIPHER, key(), bytes.subarray(0, NONCE_BYTES), {
        authTagLength: TAG_BYTES,
      });
      decipher.setAAD(Buffer.from(place)).setAuthTag(bytes.subarray(-TAG_BYTES));
      try {
        const text = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
        return JSON.parse(Buffer.concat([text, decipher.final()]).toString('utf8'));
      } catch {
        throw new AppError(
          'CONFLICT',
          'The settings were encrypted with another key. Copy "server/keys/alerts.secret" from the original server, or enter them again.',
        );
      }
    },
  };
}
