import { open } from 'node:fs/promises';
import { posix } from 'node:path';
import { HOST_EVENTS_MAX, type HostEvent } from '@/common/compliance/drift-cause';
import { hasErrno } from '@/common/node/atomic-file';
import { type LoggedBoot, readLastBoot, readLogins, readWtmpdb, utmpFormOf } from './login-log';
import { PACKAGE_LOGS } from './package-log';

export interface HostEventsDeps {
  /** The file system root; a temporary directory in tests. */
  readonly root: string;
  readonly architecture: string;
}

const LOGINS = '/var/log/wtmp';
const WTMPDB_PATHS = ['/var/log/wtmp.db', '/var/lib/wtmpdb/wtmp.db'];
/** Only a log's tail is read: a few thousand lines or logins. */
const TAIL_BYTES = 1_048_576;

/**
 * Package changes, logins and boots in a period. Missing and rotated logs are skipped.
 * @returns newest first
 */
export async function hostEvents(
  { root, architecture }: HostEventsDeps,
  fromMs: number,
  untilMs: number,
): Promise<readonly HostEvent[]> {
  const traces: HostEvent[] = [];
  for (const { path, read } of PACKAGE_LOGS) {
    const tail = await readTail(posix.join(root, path), 1);
    traces.push(...read(tail.toString('utf8').split('\n')));
  }
  const form = utmpFormOf(architecture);
  traces.push(...readLogins(await readTail(posix.join(root, LOGINS), form.sizeBytes), form));
  for (const path of WTMPDB_PATHS)
    traces.push(...(await readWtmpdb(posix.join(root, path), TAIL_BYTES)));
  // A login can be recorded in several of these files.
  const unique = new Map(traces.map((event) => [`${event.atMs} ${event.text}`, event]));
  return [...unique.values()]
    .filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs)
    .sort((left, right) => right.atMs - left.atMs)
    .slice(0, HOST_EVENTS_MAX);
}

export async function lastBoot({
  root,
  architecture,
}: HostEventsDeps): Promise<LoggedBoot | undefined> {
  const form = utmpFormOf(architecture);
  return readLastBoot(await readTail(posix.join(root, LOGINS), form.sizeBytes), form);
}

/**
 * Empty for a missing file.
 * @param entryBytes the start offset is aligned to this size
 */
async function readTail(path: string, entryBytes: number): Promise<Buffer> {
  try {
    await using file = await open(path);
    const { size } = await file.stat();
    const entries = Math.floor(Math.max(0, size - TAIL_BYTES) / entryBytes);
    const bytes = Buffer.alloc(Math.min(size - entries * entryBytes, TAIL_BYTES + entryBytes));
    const { bytesRead } = await file.read(bytes, 0, bytes.length, entries * entryBytes);
    return bytes.subarray(0, bytesRead);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return Buffer.alloc(0);
    throw error;
  }
}
