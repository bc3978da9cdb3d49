import { spawn } from 'node:child_process';
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  opendirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { type FileHandle, open, statfs } from 'node:fs/promises';
import os from 'node:os';
import { StringDecoder } from 'node:string_decoder';
import { findAgentService } from '@/agent/platform/agent-service';
import { isContainerAgent } from '@/agent/platform/container';
import { runSandboxed, sandboxHint } from '@/agent/platform/plugin-sandbox';
import { runPrivileged } from '@/agent/platform/privileged-program';
import { withJournalAccess } from '@/agent/platform/selinux';
import type { Clock } from '@/common/base/clock';
import { hasErrno } from '@/common/node/atomic-file';
import { isWindows } from '@/common/node/is-windows';
import { DenialWatch } from './denial-watch';
import { FailureProbe } from './failure-probe';
import { type Host, HostFileError, type InterfaceAddress } from './host';
import { createPortableMachine } from './portable-machine';
import { createSpaceReader } from './space-reader';
import { windowsHost } from './windows-host';

const ERROR_LENGTH_MAX = 500;
/** Even root is routinely denied some processes, and homes on NFS or FUSE. */
const PRIVATE_PATH = /^\/(?:proc\/\d|home\/|run\/user\/)/;

/**
 * The machine that this process runs on.
 * @param privileged programs that run outside the service's sandbox
 */
export function createSystemHost(clock: Clock, privileged: readonly string[] = []): Host {
  const host = nativeHost(clock, privileged);
  return isWindows ? windowsHost(host) : host;
}

function nativeHost(clock: Clock, privileged: readonly string[]): Host {
  const read = createTextReader();
  // A mount that did not propagate to the container would yield the figures of its parent.
  const root = isContainerAgent ? '/proc/1/root' : '';
  const probe = new FailureProbe(clock, root, () => read('/proc/self/mountinfo'));
  const spaces = createSpaceReader(clock, async (path) => {
    const blocks = await statfs(root + path);
    const hasFailed = await probe.hasFailed(path, blocks.type);
    return { ...blocks, hasFailed: hasFailed === true, isUnprobed: hasFailed === undefined };
  });
  const { platform } = process;
  const denials = new DenialWatch();
  function unlessUnreadable<Value>(path: string, otherwise: Value, get: () => Value): Value {
    try {
      return get();
    } catch (error) {
      if (hasErrno(error, 'EACCES') && !PRIVATE_PATH.test(path)) denials.note(path);
      return otherwise;
    }
  }
  return {
    platform,
    get hostname() {
      return os.hostname();
    },
    release: os.release(),
    arch: os.machine(),
    user: currentUser(),
    ...(isContainerAgent && { isContainerAgent }),
    ...(platform === 'linux' ? {} : { portable: createPortableMachine() }),

    nowMs: () => clock.nowMs(),
    wallMs: () => clock.wallMs(),
    sinceBootMs: () => Number(process.hrtime.bigint() / 1_000_000n),
    readText(path) {
      try {
        return read(path);
      } catch (cause) {
        throw new HostFileError(path, { cause });
      }
    },
    tryText: (path) => unlessUnreadable(path, undefined, () => read(path)),
    denials,
    tryUntrustedText: (path) => orElse(undefined, () => readRegular(path, read)),
    openSocket,
    stream: streamFile,
    list: (path) => unlessUnreadable(path, [], () => readdirSync(path)),
    readLink: (path) => orElse(undefined, () => readlinkSync(path)),
    exists: existsSync,
    modifiedMs: (path) => orElse(undefined, () => statSync(path).mtimeMs),
    changedMs: (path) => statOf(path)?.ctimeMs,
    mode: (path) => orElse(undefined, () => statSync(path).mode),
    permissions(path) {
      const stats = statOf(path);
      return stats && { uid: stats.uid, gid: stats.gid, mode: stats.mode };
    },
    setuidRootFiles: (directory) => orElse([], () => setuidRootFiles(directory)),
    sizeBytes: (path) => orElse(undefined, () => statSync(path).size),
    space: (path) => spaces.read(path),
    run(words, { isPrivileged, ...limits }) {
      const call = { words, searchPath: SEARCH_PATH, ...limits, privileged };
      return (isPrivileged ? runPrivileged : runSandboxed)(call, clock);
    },
    sandboxHint: (words, exit) => sandboxHint({ words, privileged }, exit),
    streamOutput,
    addresses: interfaceAddresses,
  };
}

/** The search path for programs named without a directory. */
const SEARCH_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Sandboxes and containers have extra mounts and read-only flags, so the host's table is that of process 1. */
function hostPath(path: string): string {
  if (!isContainerAgent && findAgentService() !== 'confined') return path;
  return path.replace(/^\/proc\/(?:self\/)?(?=mount(?:s|info)$)/, '/proc/1/');
}

const PIECE_BYTES = 64 * 1024;
const TEXT_BYTES_MAX = 4 * 1024 * 1024;

/** Non-blocking, in case the path is a FIFO. */
const OPEN_FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0);

/**
 * Files in `/proc` report a size of zero, so all reads share one buffer. A larger file is decoded
 * in pieces: once glibc has freed a large block, it keeps twice that much unused memory.
 */
function createTextReader(): (path: string) => string {
  const buffer = Buffer.allocUnsafeSlow(PIECE_BYTES);

  /** @returns less than the buffer's length only at the end of the file */
  function fill(file: number): number {
    let length = 0;
    for (;;) {
      const read = readSync(file, buffer, length, PIECE_BYTES - length, null);
      length += read;
      if (read === 0 || length === PIECE_BYTES) return length;
    }
  }

  function readAll(file: number): string {
    let length = fill(file);
    if (length < PIECE_BYTES) return buffer.toString('utf8', 0, length);
    const decoder = new StringDecoder();
    let text = '';
    for (let total = length; length === PIECE_BYTES && total < TEXT_BYTES_MAX; total += length) {
      text += decoder.write(buffer);
      length = fill(file);
    }
    return text + decoder.end(buffer.subarray(0, length));
  }

  return (path) => {
    const file = openSync(hostPath(path), OPEN_FLAGS);
    try {
      return readAll(file);
    } finally {
      closeSync(file);
    }
  };
}

/** Refers to a file without opening it; see open(2). */
export const O_PATH = 0o10000000;

/** Opening a device can have side effects, and the path may change after it was checked. */
function readRegular(path: string, read: (path: string) => string): string | undefined {
  const file = openSync(path, O_PATH);
  try {
    const stats = fstatSync(file);
    // Files in /proc have no size, and reading some of them consumes data.
    const isSafe = stats.isFile() && stats.size > 0 && stats.size <= TEXT_BYTES_MAX;
    return isSafe ? read(`/proc/self/fd/${file}`) : undefined;
  } finally {
    closeSync(file);
  }
}

function openSocket(path: string, uid: number): { path: string; close(): void } {
  const file = openSync(path, O_PATH | constants.O_NOFOLLOW);
  const stats = fstatSync(file);
  if (stats.isSocket() && stats.uid === uid)
    return { path: `/proc/self/fd/${file}`, close: () => closeSync(file) };
  closeSync(file);
  throw new Error(`it is not a socket of the user with ID ${uid}`);
}

const SETUID = 0o4000;
const EXECUTABLE = 0o111;
/** A temporary directory can have millions of entries. */
const ENTRIES_MAX = 20_000;

/** Examines only regular files, because a link or a mount point may lead to a dead file system. */
function setuidRootFiles(directory: string): string[] {
  const paths: string[] = [];
  const entries = opendirSync(directory, { bufferSize: 512 });
  try {
    for (let count = 0; count < ENTRIES_MAX; count++) {
      const entry = entries.readSync();
      if (entry === null) break;
      if (!entry.isFile()) continue;
      const path = `${directory}/${entry.name}`;
      const { uid, mode = 0 } = lstatSync(path, { throwIfNoEntry: false }) ?? {};
      if (uid === 0 && mode & SETUID && mode & EXECUTABLE) paths.push(path);
    }
  } finally {
    entries.closeSync();
  }
  return paths;
}

/** Files in `/proc` return at most a page per read, and a scan streams hundreds of them. */
const FIRST_PIECE_BYTES = 6 * 1024;

/**
 * Reuses one buffer: a package list has hundreds of chunks, and freed memory is not returned to the
 * OS.
 */
async function* streamFile(path: string): AsyncGenerator<Uint8Array> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, OPEN_FLAGS);
    let buffer = Buffer.allocUnsafeSlow(FIRST_PIECE_BYTES);
    for (;;) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, null);
      if (bytesRead === 0) return;
      yield buffer.subarray(0, bytesRead);
      if (bytesRead === buffer.length && bytesRead < PIECE_BYTES)
        buffer = Buffer.allocUnsafeSlow(PIECE_BYTES);
    }
  } catch (cause) {
    throw new HostFileError(path, { cause });
  } finally {
    await file?.close();
  }
}

/** Many tracked files do not exist, and an exception costs more than the system call. */
function statOf(path: string): Stats | undefined {
  return orElse(undefined, () => statSync(path, { throwIfNoEntry: false }));
}

function orElse<Value>(otherwise: Value, read: () => Value): Value {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

/** In a container, the UID often has no name and is used as the name. */
function currentUser(): Host['user'] {
  const uid = process.getuid?.() ?? -1;
  const gid = process.getgid?.() ?? -1;
  return { name: orElse(String(uid), () => os.userInfo().username), uid, gid };
}

function interfaceAddresses(): readonly InterfaceAddress[] {
  return Object.entries(os.networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, family, netmask, mac, internal }) => ({
      interface: name,
      address,
      family,
      netmask,
      mac,
      internal,
    })),
  );
}

/** Each chunk of a pipe is a new allocation, and malloc keeps the peak of those not yet collected. */
const GARBAGE_BYTES_MAX = 512 * 1024;

/** Implements `Host.streamOutput`. */
async function* streamOutput(
  words: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const [program = ''] = words;
  const [file = '', ...args] = withJournalAccess(words);
  const env = { LC_ALL: 'C' } as unknown as NodeJS.ProcessEnv;
  const child = spawn(file, args, { env, signal, stdio: ['ignore', 'pipe', 'pipe'] });
  let message = '';
  const append = (text: unknown): void => {
    message = `${message}${text}`.slice(0, ERROR_LENGTH_MAX);
  };
  child.on('error', append);
  child.stderr.on('data', append);
  const exitCode = new Promise<number | null>((resolve) => child.once('close', resolve));
  try {
    let bytes = 0;
    for await (const piece of child.stdout) {
      yield piece;
      bytes += piece.length;
      if (bytes < GARBAGE_BYTES_MAX) continue;
      bytes = 0;
      globalThis.gc?.({ type: 'minor' });
    }
    if ((await exitCode) !== 0) throw new Error(`${program} failed: ${message.trim()}`);
  } finally {
    child.kill();
  }
}
