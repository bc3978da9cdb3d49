import { createPrivateKey, type KeyObject } from 'node:crypto';
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
} from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { fsyncDirectory, grants, hasErrno, writeFileAtomic } from '@/common/node/atomic-file';
import { newPrivateKey, type Signer, signerOf } from '@/common/node/ed25519';
import { nodeIdOf } from '@/common/node/node-id';
import type { KeyLineage } from './gossip/message';
import { endorseNextKey, readLineage } from './lineage-file';

/** This node's identity: a locally generated Ed25519 key that never leaves the host. */
export interface Identity extends Signer {
  /** Derived from the node's first key, and stable across key rotations. */
  readonly nodeId: string;
}

/**
 * Opens this node's key, `identity/agent.key`, or creates it on the first start. An existing key is
 * never replaced, because a new key would be a different node.
 * @throws {AppError} if the key is damaged, a symlink or accessible to other users
 */
export function openIdentity(dataDirectory: string): Identity {
  const directory = identityDirectory(dataDirectory);
  const path = join(directory, 'agent.key');
  const signer = signerOf(parseKey(path, readKeyFile(path) ?? makeKeyFile(path)));
  const nodeId = readNodeId(join(directory, 'node-id')) ?? nodeIdOf(signer.publicKey);
  return { ...signer, nodeId };
}

/**
 * Reads the key again while the agent runs. It never creates one, because the mount may be gone.
 * @throws {AppError} INVALID if the key is missing
 */
export function reopenIdentity(dataDirectory: string): Identity {
  const path = join(dataDirectory, 'identity', 'agent.key');
  if (readKeyFile(path) !== undefined) return openIdentity(dataDirectory);
  throw new AppError(
    'INVALID',
    `The agent's key ${path} is missing; mount its file system, or restore it.`,
  );
}

/**
 * The identity directory, created if missing.
 * @throws {AppError} INVALID if it is a symlink or writable by other users
 */
export function identityDirectory(dataDirectory: string): string {
  const directory = join(dataDirectory, 'identity');
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  refuseStrangeDirectory(directory);
  return directory;
}

/** The pending key of a rotation, if any. */
export function openNextKey(dataDirectory: string): Signer | undefined {
  const path = join(identityDirectory(dataDirectory), 'agent.key.next');
  const pem = readKeyFile(path);
  return pem === undefined ? undefined : signerOf(parseKey(path, pem));
}

/** Creates the pending key of a rotation, or keeps an existing one. */
export function makeNextKey(dataDirectory: string): Signer {
  const known = openNextKey(dataDirectory);
  if (known !== undefined) return known;
  const path = join(identityDirectory(dataDirectory), 'agent.key.next');
  return signerOf(parseKey(path, makeKeyFile(path)));
}

/** The key before the last rotation, for a server whose database predates it. */
export function openPreviousKey(dataDirectory: string): Signer | undefined {
  const path = join(identityDirectory(dataDirectory), 'agent.key.previous');
  const pem = readKeyFile(path);
  return pem === undefined ? undefined : signerOf(parseKey(path, pem));
}

/** Activates the pending key and keeps the node ID. The server already knows both keys. */
export function adoptNextKey(dataDirectory: string, { nodeId }: Identity): Identity {
  const directory = identityDirectory(dataDirectory);
  writeFileAtomic(join(directory, 'node-id'), `${nodeId}\n`);
  const path = join(directory, 'agent.key');
  const pem = readKeyFile(path) ?? '';
  const present = { ...signerOf(parseKey(path, pem)), nodeId };
  const next = openNextKey(dataDirectory);
  if (next === undefined) throw new Error('no pending key to adopt');
  endorseNextKey(directory, present, openPreviousKey(dataDirectory), next.publicKey);
  writeFileAtomic(join(directory, 'agent.key.previous'), pem);
  renameSync(join(directory, 'agent.key.next'), path);
  fsyncDirectory(directory);
  return openIdentity(dataDirectory);
}

/**
 * This node's key lineage.
 * @throws {AppError} INVALID if no chain leads from the first key to the current one
 */
export function openLineage(dataDirectory: string, identity: Identity): KeyLineage {
  const directory = identityDirectory(dataDirectory);
  return readLineage(directory, identity, openPreviousKey(dataDirectory));
}

function readNodeId(path: string): string | undefined {
  const text = readKeyFile(path)?.trim();
  if (text === undefined || /^[a-z2-7]{26}$/.test(text)) return text;
  throw new AppError(
    'INVALID',
    `${path} is damaged: expected a 26-character node ID; restore it from a backup.`,
  );
}

function refuseStrangeDirectory(directory: string): void {
  const stat = lstatSync(directory);
  if (!stat.isDirectory()) {
    throw new AppError(
      'INVALID',
      `${directory} must be a directory owned by the agent, not a link or a file; move it away and start again.`,
    );
  }
  if (grants(stat.mode, 0o022)) {
    throw new AppError(
      'INVALID',
      `${directory} is writable by other users (mode ${octal(stat.mode)}); run "chmod 700 ${directory}".`,
    );
  }
}

function readKeyFile(path: string): string | undefined {
  const fd = openNoFollow(path);
  if (fd === undefined) return undefined;
  try {
    const stat = fstatSync(fd);
    if (!stat.isFile()) {
      throw new AppError('INVALID', `The agent's key ${path} must be a regular file.`);
    }
    if (grants(stat.mode, 0o077)) {
      throw new AppError(
        'INVALID',
        `The agent's key ${path} is accessible to other users (mode ${octal(stat.mode)}, expected 0600); run "chmod 600 ${path}", or, if it may have been copied, run "opsbro agent rekey" and enrol the host again.`,
      );
    }
    return readFileSync(fd, 'utf8');
  } finally {
    closeSync(fd);
  }
}

function openNoFollow(path: string): number | undefined {
  try {
    return openSync(path, constants.O_RDONLY | (constants.O_NOFOLLOW ?? 0));
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return undefined;
    if (hasErrno(error, 'ELOOP', 'EMLINK')) {
      throw new AppError(
        'INVALID',
        `The agent's key ${path} is a link; replace it with the key file, with mode 0600.`,
        { cause: error },
      );
    }
    throw new AppError(
      'INVALID',
      `The agent's key ${path} cannot be read by this user; start the agent as the user who owns it.`,
      { cause: error },
    );
  }
}

function makeKeyFile(path: string): string {
  const privateKey = newPrivateKey();
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  writeFileAtomic(path, pem);
  return pem;
}

function parseKey(path: string, pem: string): KeyObject {
  try {
    const key = createPrivateKey(pem);
    if (key.asymmetricKeyType === 'ed25519') return key;
  } catch {
    // Reported below, because the parser's message could contain the key.
  }
  throw new AppError(
    'INVALID',
    `The agent's key ${path} is damaged: expected an Ed25519 private key in PEM form; restore it from a backup, or run "opsbro agent rekey" and enrol the host again.`,
  );
}

function octal(mode: number): string {
  return (mode & 0o7777).toString(8).padStart(4, '0');
}
