import type { PluginCall, PluginExit } from '@/agent/platform/plugin-process';
import type { DenialWatch } from './denial-watch';

/**
 * A collector's view of the host. Tests substitute a directory of recorded files.
 * Small files are read synchronously on purpose: `/proc` and `/sys` are in memory, and a round trip
 * through the thread pool costs ten times the read itself. Calls that may block, such as on a dead
 * network file system, are asynchronous and bounded.
 */
export interface Host {
  readonly platform: NodeJS.Platform;
  readonly hostname: string;
  /** As printed by `uname -r` and `uname -m`. */
  readonly release: string;
  readonly arch: string;
  readonly user: { readonly name: string; readonly uid: number; readonly gid: number };
  /** Whether its owner allows updates. Only the running agent sets it. */
  readonly allowsUpdates?: boolean;
  /** Whether the agent monitors this host from a container, which cannot open its devices. */
  readonly isContainerAgent?: boolean;

  /** Monotonic milliseconds, for rates. */
  nowMs(): number;
  wallMs(): number;
  /** The kernel's monotonic clock, which systemd's timestamps use. Absent on recorded hosts. */
  sinceBootMs?(): number;
  /** Only the running agent sets it. Read it through `steadyMs` of `steady-time.ts`. */
  steadyMs?(): number;

  /** @throws {HostFileError} when `path` is missing or unreadable. At most 4 MiB are read. */
  readText(path: string): string;
  /** As `readText`, with `undefined` where the file is missing or unreadable. */
  tryText(path: string): string | undefined;
  /** The paths that `tryText` or `list` was denied. Absent on recorded hosts. */
  readonly denials?: DenialWatch;
  /**
   * As `tryText`, for a path that another user controls: only a regular file of at most 4 MiB is
   * opened. Linux only, and absent on recorded hosts.
   */
  tryUntrustedText?(path: string): string | undefined;
  /**
   * Holds a Unix socket in a directory that a user controls, so that it cannot be exchanged for
   * another's. Connect to the returned path. Linux only, and absent on recorded hosts.
   * @throws {Error} if it is missing, or is not a socket of this user
   */
  openSocket?(path: string, uid: number): { readonly path: string; close(): void };
  /**
   * Streams a file that is too large to hold in memory. Chunks are at most 64 KiB, and each is
   * valid until the next is requested.
   * @throws {HostFileError} during iteration, if `path` is missing or unreadable
   */
  stream(path: string): AsyncIterable<Uint8Array>;
  /** The names in a directory; none when it is missing or unreadable. */
  list(path: string): readonly string[];
  /** Where a symbolic link points, as written in it. */
  readLink(path: string): string | undefined;
  exists(path: string): boolean;
  /** When the file last changed, in milliseconds since the epoch. */
  modifiedMs(path: string): number | undefined;
  /** When the file's content or attributes last changed: its ctime. Absent on recorded hosts. */
  changedMs?(path: string): number | undefined;
  /** The file size; zero for files in `/proc`. */
  sizeBytes(path: string): number | undefined;
  /** Type and permission bits; `undefined` if the file is missing. */
  mode?(path: string): number | undefined;
  /** The owner and mode, after following links; `undefined` if missing. Absent on recorded hosts. */
  permissions?(path: string): FilePermissions | undefined;
  /** The paths of the setuid-root programs directly in a directory. Absent on recorded hosts. */
  setuidRootFiles?(directory: string): string[];

  /**
   * Space of the file system mounted at `path`, see statvfs(3).
   * @throws {HostFileError} when it is not readable, or does not answer within two seconds.
   */
  space(path: string): Promise<FileSystemSpace>;

  /** Runs a program with a timeout, without a shell or input. Never rejects. */
  run(words: readonly string[], limits: RunLimits): Promise<PluginExit>;
  /** How to exempt a program that the service's sandbox probably broke; otherwise empty. */
  sandboxHint?(words: readonly string[], exit: PluginExit): string;
  /**
   * Streams the output of a program, given by its absolute path. Absent on recorded hosts.
   * @throws {Error} during iteration, if the program cannot start or exits with an error
   */
  streamOutput?(words: readonly string[], signal: AbortSignal): AsyncIterable<Uint8Array>;

  /** Addresses of every interface, as the kernel lists them. */
  addresses(): readonly InterfaceAddress[];

  /** Portable metrics for platforms without `/proc`; absent on Linux. */
  readonly portable?: PortableMachine;
}

export interface RunLimits extends Pick<PluginCall, 'timeoutMs' | 'signal' | 'outputBytesMax'> {
  /** Runs outside the service's sandbox. Only for read-only commands that no parameter can alter. */
  readonly isPrivileged?: boolean;
}

export interface FilePermissions {
  readonly uid: number;
  readonly gid: number;
  /** Type and permission bits. */
  readonly mode: number;
}

export interface FileSystemSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** Space available to unprivileged users, excluding root's reserve. */
  readonly availableBytes: number;
  readonly files: number;
  readonly freeFiles: number;
  /** It is ext4 or XFS and returns I/O errors, as it does after the kernel has shut it down. */
  readonly hasFailed?: boolean;
  /** It is ext4 or XFS, and nothing shows whether the kernel has shut it down. */
  readonly isUnprobed?: boolean;
}

export interface InterfaceAddress {
  readonly interface: string;
  readonly address: string;
  readonly family: 'IPv4' | 'IPv6';
  readonly netmask: string;
  readonly mac: string;
  readonly internal: boolean;
}

/** Platforms other than Linux, through node-os-utils. */
export interface PortableMachine {
  cpuPercent(): Promise<{ readonly user: number; readonly system: number; readonly idle: number }>;
  cpuModel(): Promise<string>;
  cpuCount?(): number;
  uptimeSeconds?(): number;
  memoryBytes(): Promise<{ readonly total: number; readonly free: number; readonly used: number }>;
  loadAverage(): Promise<readonly [number, number, number] | undefined>;
  disks(): Promise<
    readonly { readonly mount: string; readonly totalBytes: number; readonly usedBytes: number }[]
  >;
  interfaces(): Promise<
    readonly {
      readonly name: string;
      readonly receivedBytes: number;
      readonly sentBytes: number;
      readonly isHardware?: boolean;
    }[]
  >;
}

export class HostFileError extends Error {
  readonly code = 'HOST_FILE_UNREADABLE';
  readonly path: string;

  constructor(path: string, options: { cause: unknown }) {
    super(`Cannot read ${path}: ${reason(options.cause)}`, options);
    this.name = 'HostFileError';
    this.path = path;
  }
}

/** The space of a file system is unknown, although nothing shows that it has failed. */
export class UnmeasuredSpaceError extends HostFileError {}

function reason(cause: unknown): string {
  const code = (cause as { code?: unknown } | undefined)?.code;
  if (code === 'ENOENT') return 'it does not exist';
  if (code === 'EACCES' || code === 'EPERM') return 'permission denied';
  return cause instanceof Error ? cause.message : String(cause);
}
