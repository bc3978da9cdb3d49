import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, constants, openSync, readFileSync, rmSync } from 'node:fs';
import type { IncomingMessage, Server } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { AppError } from '@/common/base/errors';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

/*
 * On Windows the local API is a named pipe. Pipe names are public, so each run picks a new name and
 * a token, and writes both to a file in the protected data directory. A lock file shows that the
 * run is alive; otherwise another user could recreate the pipe of a crashed agent.
 */

/** libuv's UV_FS_O_EXLOCK, which opens a file without sharing. */
const EXCLUSIVE = 0x1000_0000;
const LOCK_ATTEMPTS = 10;

export interface PipeClaim {
  /** @throws {AppError} UNAUTHENTICATED without the token */
  admit(request: IncomingMessage): void;
  release(): void;
}

/** @returns `undefined` if another agent holds the data directory */
export async function claimPipe(server: Server, path: string): Promise<PipeClaim | undefined> {
  const lock = await takeLock(`${path}.lock`);
  if (lock === undefined) return undefined;
  rmSync(path, { force: true });
  const pipe = `\\\\.\\pipe\\opsbro-${randomBytes(16).toString('hex')}`;
  const authorization = `Bearer ${randomBytes(32).toString('hex')}`;
  await once(server.listen(pipe), 'listening');
  writeFileAtomic(path, `${pipe}\n${authorization}\n`);
  const expected = Buffer.from(authorization);
  return {
    admit({ headers }) {
      const given = Buffer.from(headers.authorization ?? '');
      if (given.length === expected.length && timingSafeEqual(given, expected)) return;
      throw new AppError('UNAUTHENTICATED', 'Expected the token from the data directory.');
    },
    release() {
      rmSync(path, { force: true });
      closeSync(lock);
    },
  };
}

/** A client holds the file open for a moment while it tests the lock. */
async function takeLock(path: string): Promise<number | undefined> {
  for (let attempt = 0; attempt < LOCK_ATTEMPTS; attempt++) {
    try {
      return openSync(path, constants.O_RDWR | constants.O_CREAT | EXCLUSIVE);
    } catch (error) {
      if (!hasErrno(error, 'EBUSY')) throw error;
      await sleep(50);
    }
  }
  return undefined;
}

/**
 * Request options that reach the agent.
 * @throws {Error} ENOENT or ECONNREFUSED if no agent is running; EPERM for other users
 */
export function pipeEndpoint(path: string): {
  socketPath: string;
  headers: { authorization: string };
} {
  try {
    closeSync(openSync(`${path}.lock`, constants.O_RDONLY));
  } catch (error) {
    if (!hasErrno(error, 'EBUSY')) throw error;
    const [socketPath = '', authorization = ''] = readFileSync(path, 'utf8').split('\n');
    return { socketPath, headers: { authorization } };
  }
  throw Object.assign(new Error('no agent holds the lock'), { code: 'ECONNREFUSED' });
}
