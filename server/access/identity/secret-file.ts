import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { writeFileAtomic } from '@/common/node/atomic-file';
import { openKeyDirectory } from './server-key-file';

const SECRET_BYTES = 32;

/** 32 random bytes beside the server's other keys: servers with a copy of that folder have the same. */
export interface SecretFile {
  /** @throws {AppError} CONFLICT where it is missing, INVALID where it holds something else */
  read(): Uint8Array;
  /** For the first thing that a database has of it. */
  makeIfMissing(): void;
}

export interface SecretFileOptions {
  /** The server's part of the data directory. */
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
