import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { writeFileAtomic } from '@/common/node/atomic-file';
import { openKeyDirectory } from './server-key-file';

const SECRET_BYTES = 32;

/** 32 random bytes in the key directory, shared by servers that have a copy of it. */
export interface SecretFile {
  /** @throws {AppError} CONFLICT if the file is missing; INVALID if it is malformed */
  read(): Uint8Array;
  /** Call before storing the first record that depends on the secret. */
  makeIfMissing(): void;
}

export interface SecretFileOptions {
  /** The server's data directory. */
  readonly directory: string;
  /** `zones.secret` */
  readonly name: string;
  /** What the secret is for, shown if it is lost. */
  readonly purpose: string;
}

export function openSecretFile({ directory, name, purpose }: SecretFileOptions): SecretFile {
  const path = join(openKeyDirectory(directory), name);
  let secret: Uint8Array | undefined;
  return {
    read() {
      secret ??= readSecret(path, purpose);
      return secret;
    },
    makeIfMissing() {
      if (existsSync(path)) return;
      writeFileAtomic(path, `${randomBytes(SECRET_BYTES).toString('base64')}\n`);
      secret = undefined;
    },
  };
}

function readSecret(path: string, purpose: string): Uint8Array {
  if (!existsSync(path)) {
    throw new AppError(
      'CONFLICT',
      `Missing file ${path}, ${purpose}: copy the folder "server/keys" from the original server.`,
    );
  }
  const secret = new Uint8Array(Buffer.from(readFileSync(path, 'utf8').trim(), 'base64'));
  if (secret.length === SECRET_BYTES) return secret;
  throw new AppError(
    'INVALID',
    `${path} is damaged: expected ${SECRET_BYTES} bytes in base64. Restore it from a backup.`,
  );
}
