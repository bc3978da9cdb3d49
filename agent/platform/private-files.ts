import { type BigIntStats, existsSync } from 'node:fs';
import { type FileHandle, readdir, readlink, realpath, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { PrivateFileError } from '@/common/expression/errors';

export interface PrivateFilesDeps {
  /** Files and directories with keys, credentials and state. They need not exist. */
  readonly privatePaths: readonly string[];
  /** Exceptions within them, such as the agent's log. */
  readonly publicPaths: readonly string[];
  /** The files to which rules have written a secret. */
  readonly secretFiles: () => Iterable<string>;
  /** The values of this node's stored secrets. */
  readonly secrets: () => readonly string[];
}

/**
 * Refuses an open file before it is read.
 * @param searchedBytes how much of its start is searched for secrets
 * @throws {PrivateFileError}
 */
export type FileGuard = (file: FileHandle, path: string, searchedBytes: number) => Promise<void>;

interface Opened {
  readonly stats: BigIntStats;
  /** Without links. In another mount namespace, it may not exist here. */
  readonly name: string;
}

const SECRET = 'it holds a secret';
const PRIVATE = "it is OpsBro's private data";
/** Where a rule writes a file before moving it into place. */
const STAGING = /[/\\]\.opsbro-[0-9a-z]{9}-[0-9a-f]{8}/;
const PROCESS_MEMORY = /^\/proc\/(?:\d+\/task\/)?(\d+)\/(?:environ|mem)$/;
/** A shorter secret can occur by chance, and a refusal would then help to guess it. */
const SEARCHED_LENGTH_MIN = { ownerOnly: 8, shared: 16 };

/** Identifies the open file instead of its path, so that no link or spelling avoids the guard. */
export function createFileGuard(deps: PrivateFilesDeps): FileGuard {
  return async (file, path, searchedBytes) => {
    const opened = { stats: await file.stat({ bigint: true }), name: await nameOf(file, path) };
    const reason =
      (await whyPrivate(opened, deps)) ??
      ((await containsSecret(file, opened, deps.secrets(), searchedBytes)) ? SECRET : undefined);
    if (reason !== undefined) throw new PrivateFileError(path, reason);
  };
}

async function nameOf({ fd }: FileHandle, path: string): Promise<string> {
  const name = await readlink(`/proc/self/fd/${fd}`).catch(() => realpath(path));
  return name.replace(/ \(deleted\)$/, '');
}

async function whyPrivate(opened: Opened, deps: PrivateFilesDeps): Promise<string | undefined> {
  const isInAny = async (paths: Iterable<string>): Promise<boolean> => {
    for (const path of paths) if (await isWithin(opened, path)) return true;
    return false;
  };
  if (await isInAny(deps.secretFiles())) return SECRET;
  const thread = PROCESS_MEMORY.exec(opened.name)?.[1];
  const isOwnProcess = thread !== undefined && existsSync(`/proc/self/task/${thread}`);
  if (isOwnProcess || STAGING.test(opened.name)) return PRIVATE;
  return (await isInAny(deps.privatePaths)) && !(await isInAny(deps.publicPaths))
    ? PRIVATE
    : undefined;
}

/** Whether it is the file at this path, or in the directory. */
async function isWithin({ stats, name }: Opened, path: string): Promise<boolean> {
  const real = await realpath(path).catch(() => path);
  // The name also identifies a version that was replaced after it was opened.
  if (name === real || name.startsWith(real + sep)) return true;
  const found = await statOf(real);
  if (found?.dev !== stats.dev) return false;
  if (!found.isDirectory()) return found.ino === stats.ino;
  // A bind mount keeps the end of the name. A hard link can have any name.
  const candidates =
    stats.nlink > 1n && stats.isFile()
      ? await readdir(real, { recursive: true }).catch(() => [])
      : name.split(sep).map((_, at, parts) => parts.slice(at).join(sep));
  for (const candidate of candidates) {
    const other = await statOf(join(real, candidate));
    if (other?.dev === stats.dev && other.ino === stats.ino) return true;
  }
  return false;
}

function statOf(path: string): Promise<BigIntStats | undefined> {
  return stat(path, { bigint: true }).catch(() => undefined);
}

/** Finds copies, such as a backup that a command has made. */
async function containsSecret(
  file: FileHandle,
  { stats }: Opened,
  secrets: readonly string[],
  searchedBytes: number,
): Promise<boolean> {
  const lengthMin = SEARCHED_LENGTH_MIN[(stats.mode & 0o044n) === 0n ? 'ownerOnly' : 'shared'];
  const values = secrets
    .filter(({ length }) => length >= lengthMin)
    .map((each) => Buffer.from(each));
  if (values.length === 0 || !stats.isFile()) return false;
  const wanted = searchedBytes + Math.max(...values.map(({ length }) => length));
  const buffer = Buffer.allocUnsafe(Math.min(Number(stats.size), wanted));
  const { bytesRead } = await file.read(buffer, 0, buffer.length, 0);
  return values.some((value) => buffer.subarray(0, bytesRead).includes(value));
}
