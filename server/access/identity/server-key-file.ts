import { createPrivateKey } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import {
  fsyncDirectory,
  hasErrno,
  unlinkIfThere,
  writeFileAtomic,
} from '@/common/node/atomic-file';
import { newPrivateKey, type Signer, signerOf } from '@/common/node/ed25519';

/** A server's private keys, stored only in files and never in the database. */
export interface ServerKeyFile {
  /** The signing key, created at first start. */
  current(): Signer;
  /** The previous key, until it is retired. */
  previous(): Signer | undefined;
  /** The key of an unfinished rotation. */
  next(): Signer | undefined;
  makeNext(): Signer;
  /** Promotes the next key, and keeps the current one as the previous key. */
  adoptNext(): Signer;
  dropNext(): void;
  dropPrevious(): void;
}

/** @param directory the server's data directory, which contains `keys/` */
export function createServerKeyFile(directory: string): ServerKeyFile {
  const keys = openKeyDirectory(directory);
  const path = (name: string) => join(keys, name);
  const current = path('identity.key');
  const next = path('identity.next.key');
  const previous = path('identity.previous.key');
  return {
    current: () => readKey(current) ?? makeKey(current),
    previous: () => readKey(previous),
    next: () => readKey(next),
    makeNext: () => makeKey(next),
    adoptNext() {
      writeFileAtomic(previous, readFileSync(current));
      renameSync(next, current);
      fsyncDirectory(keys);
      return readKey(current) ?? makeKey(current);
    },
    dropNext: () => unlinkIfThere(next),
    dropPrevious: () => unlinkIfThere(previous),
  };
}

/** The directory of all secrets. Servers on one database need identical copies. */
export function openKeyDirectory(directory: string): string {
  const keys = join(directory, 'keys');
  mkdirSync(keys, { recursive: true, mode: 0o700 });
  return keys;
}

function makeKey(path: string): Signer {
  const privateKey = newPrivateKey();
  writeFileAtomic(path, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
  return signerOf(privateKey);
}

function readKey(path: string): Signer | undefined {
  try {
    const key = createPrivateKey(readFileSync(path, 'utf8'));
    if (key.asymmetricKeyType === 'ed25519') return signerOf(key);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return undefined;
    if (hasErrno(error, 'EACCES', 'EPERM', 'EIO')) throw error;
    // Reported below, because the parser's message could quote the key.
  }
  throw new AppError(
    'INVALID',
    `The server's key ${path} is damaged: expected an Ed25519 private key in PEM form. Restore it from a backup; without it every agent has to join again.`,
  );
}
