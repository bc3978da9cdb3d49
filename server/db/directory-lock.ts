import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { AppError } from '@/common/base/errors';

export interface DirectoryLock {
  release(): Promise<void>;
}

/**
 * Locks `directory` exclusively. PGlite has no lock, and two processes would lose each other's
 * rows.
 * Each contender listens on its own socket in `<directory>.lock/` before probing the others, so at
 * most one wins a race. The kernel closes a socket however its process exits: a socket that refuses
 * connections is stale and is removed, while a suspended process keeps its lock.
 * Unlike abstract sockets, socket files work across containers that share the directory. They do
 * not work across hosts on a network file system.
 * @param directory resolved with `resolveDataDirectory`
 * @throws {AppError} CONFLICT naming the lock holder
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const folder = `${directory}.lock`;
  mkdirSync(folder, { recursive: true });
  const own = `${process.pid}-${randomUUID().slice(0, 8)}`;
  const server = await listen(folder, own);
  const release = () => new Promise<void>((resolve) => server.close(() => resolve()));
  for (const name of readdirSync(folder)) {
    if (name === own) continue;
    if (await isAlive(folder, name)) {
      await release();
      throw new AppError('CONFLICT', inUse(directory, name));
    }
    rmSync(join(folder, name), { force: true });
  }
  return { release };
}

async function listen(folder: string, name: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy());
  await atShortPath(folder, name, (path) => {
    return new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(path, resolve);
    });
  });
  server.unref();
  return server;
}

/** Anything but a definite refusal counts as alive, so a live process never loses its lock. */
function isAlive(folder: string, name: string): Promise<boolean> {
  return atShortPath(folder, name, (path) => {
    return new Promise<boolean>((resolve) => {
      const socket = connect(path);
      socket.once('connect', () => {
        socket.destroy();
        resolve(true);
      });
      socket.once('error', (error: NodeJS.ErrnoException) => {
        resolve(error.code !== 'ECONNREFUSED' && error.code !== 'ENOENT');
      });
    });
  });
}

/** Socket paths are limited to 107 bytes (103 on macOS), so longer ones use a symlink. */
async function atShortPath<Result>(
  folder: string,
  name: string,
  use: (path: string) => Promise<Result>,
): Promise<Result> {
  const path = join(folder, name);
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return await use(path);
  const detour = mkdtempSync(join(tmpdir(), 'opsbro-detour-'));
  try {
    symlinkSync(folder, join(detour, 'lock'));
    return await use(join(detour, 'lock', name));
  } finally {
    rmSync(detour, { recursive: true, force: true });
  }
}

const SOCKET_PATH_BYTES_MAX = 100;

function inUse(directory: string, socketName: string): string {
  const [pid] = basename(socketName).split('-');
  return `${directory} is in use by process ${pid}; stop it or choose another data directory with --data`;
}
