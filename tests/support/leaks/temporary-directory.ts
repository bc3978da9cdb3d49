import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

/** tsx and Node.js cache compiled code in the temporary directory. */
const CACHES = [`tsx-cache-${process.geteuid?.()}`, 'node-compile-cache'];

/** A database has about 30 MB, and counts as full below 256 MiB of free space. */
const MEMORY_BYTES_MIN = 1024 ** 3;

/** For `globalSetup`: creates the run's directories. */
export function setup({ name, config }: TestProject): void {
  // On macOS, TMPDIR is behind a link, and too long for the paths of sockets.
  const directory = directoryOfRun(process.platform === 'darwin' ? '/private/tmp' : tmpdir());
  const isInMemory = name !== 'slow' && canUseMemory();
  config.env = {
    ...config.env,
    OPSBRO_TEST_CACHE_DIR: cacheDirectory(),
    OPSBRO_TEST_RUN_DIR: directory,
    OPSBRO_TEST_DATABASE_DIR: isInMemory ? directoryOfRun('/dev/shm') : directory,
  };
}

/** Its name is short, because the path of a Unix socket has at most 103 bytes. */
function directoryOfRun(parent: string): string {
  const directory = mkdtempSync(join(parent, 'ob'));
  chmodSync(directory, 0o755);
  // Unlike a teardown function, this also runs after Ctrl-C.
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function canUseMemory(): boolean {
  if (process.platform !== 'linux') return false;
  const mounts = readFileSync('/proc/mounts', 'utf8').split('\n');
  const mount = mounts.findLast((line) => line.includes(' /dev/shm '));
  if (mount === undefined || !mount.includes(' tmpfs rw')) return false;
  const { bavail, bsize } = statfsSync('/dev/shm');
  return bavail * bsize >= MEMORY_BYTES_MIN;
}

/** For files that outlive a test file. Removed at the end of the run. */
export function runDirectory(): string {
  return process.env.OPSBRO_TEST_RUN_DIR ?? tmpdir();
}

/** For embedded databases. In memory, where fsync is free, except in the slow suite. */
export function databaseDirectory(): string {
  return process.env.OPSBRO_TEST_DATABASE_DIR ?? tmpdir();
}

/** The system's temporary directory, for caches that outlive the run. */
export function cacheDirectory(): string {
  return process.env.OPSBRO_TEST_CACHE_DIR ?? tmpdir();
}

/** Creates a directory that every user can write to, like /tmp. */
export function createTemporaryDirectory(): string {
  const directory = mkdtempSync(`${runDirectory()}/`);
  chmodSync(directory, 0o1777);
  for (const name of CACHES) {
    const cache = join(cacheDirectory(), name);
    mkdirSync(cache, { recursive: true });
    symlinkSync(cache, join(directory, name));
  }
  return directory;
}

/** The entries of `directory`, apart from the caches of any user. */
export function listTemporaryFiles(directory: string): string[] {
  return readdirSync(directory).filter(
    (name) => !CACHES.includes(name) && !/^tsx-(?:cache-)?\d+$/.test(name),
  );
}
