import { randomBytes } from 'node:crypto';
import { chmodSync, linkSync, lstatSync, renameSync, rmSync } from 'node:fs';
import type { Server } from 'node:http';
import { dirname, join } from 'node:path';
import type { AppError } from '@/common/base/errors';

/** Removes the socket, unless another process now owns it. */
export type ReleaseSocket = () => void;

export interface SocketClaimRules {
  /** Identifies the listener at a path; `undefined` if there is none. Never throws. */
  holderOf(path: string): Promise<string | undefined>;
  /** The error for a socket that is already held. */
  heldBy(holder: string): AppError;
}

const ATTEMPTS = 5;
/** Long enough to detect a process that starts concurrently. */
const SETTLE_MS = 50;

/**
 * Listens on an owner-only socket, which doubles as a lock because it dies with its process.
 * Replaces a stale socket file but never a live one.
 * Binds to a temporary name and links it into place: a link fails if the target exists, whereas
 * unlink followed by bind would not detect a race.
 * @throws {AppError} from `heldBy` if another process holds it
 */
export async function claimSocket(
  server: Server,
  path: string,
  rules: SocketClaimRules,
): Promise<ReleaseSocket> {
  await refuseIfHeld(path, rules);
  const ownName = besideName(path);
  await listen(server, ownName);
  chmodSync(ownName, 0o600);
  const { ino } = lstatSync(ownName);
  const isOurs = () => lstatSync(path, { throwIfNoEntry: false })?.ino === ino;
  try {
    await putInPlace(ownName, path, rules);
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    if (!isOurs()) throw rules.heldBy('another process that started at the same moment');
  } catch (error) {
    server.close();
    throw error;
  } finally {
    rmSync(ownName, { force: true });
  }
  return () => {
    if (isOurs()) rmSync(path, { force: true });
  };
}

async function putInPlace(ownName: string, path: string, rules: SocketClaimRules): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    if (tryLink(ownName, path)) return;
    await refuseIfHeld(path, rules);
    await removeStaleSocket(path, rules);
  }
  throw rules.heldBy('other processes that start at the same moment');
}

/**
 * Two processes may find the same stale socket. Move it aside and probe it again: if the other
 * process won, this is its live socket and is restored.
 */
async function removeStaleSocket(path: string, rules: SocketClaimRules): Promise<void> {
  const aside = besideName(path);
  try {
    renameSync(path, aside);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return;
    throw error;
  }
  const holder = await rules.holderOf(aside);
  if (holder !== undefined) tryLink(aside, path);
  rmSync(aside, { force: true });
  if (holder !== undefined) throw rules.heldBy(holder);
}

async function refuseIfHeld(path: string, rules: SocketClaimRules): Promise<void> {
  const holder = await rules.holderOf(path);
  if (holder !== undefined) throw rules.heldBy(holder);
}

function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to);
    return true;
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    throw error;
  }
}

function listen(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ path }, () => {
      server.off('error', reject);
      resolve();
    });
  });
}

/** No longer than the socket's own name, whose length has been checked. */
function besideName(path: string): string {
  return join(dirname(path), `.${randomBytes(4).toString('hex')}`);
}

function hasCode(error: unknown, code: string): boolean {
  return (error as NodeJS.ErrnoException).code === code;
}
