import { open } from 'node:fs/promises';
import type { HostEvent } from '@/common/compliance/drift-cause';
import { hasErrno } from '@/common/node/atomic-file';
import { readLastRows } from './sqlite-table';

/** The layout of glibc's `struct utmp`, in bytes; see utmp(5). */
interface UtmpForm {
  readonly sizeBytes: number;
  readonly secondsAt: number;
}

const USER_AT = 44;
const USER_BYTES = 32;
const HOST_AT = 76;
const HOST_BYTES = 256;

const RUN_LEVEL = 1;
const BOOT_TIME = 2;
const USER_PROCESS = 7;
const WTMPDB_BOOT = 1;
const WTMPDB_LOGIN = 3;

/** Times are 32-bit where 32-bit programs share the file, and 64-bit elsewhere. */
const COMMON: UtmpForm = { sizeBytes: 384, secondsAt: 340 };
const WIDE: UtmpForm = { sizeBytes: 400, secondsAt: 344 };

export function utmpFormOf(architecture: string): UtmpForm {
  return ['arm64', 'riscv64', 'loong64'].includes(architecture) ? WIDE : COMMON;
}

/**
 * Logins and boots, in order.
 * @param bytes the tail of `/var/log/wtmp`, starting at an entry boundary
 */
export function readLogins(bytes: Buffer, { sizeBytes, secondsAt }: UtmpForm): HostEvent[] {
  const traces: HostEvent[] = [];
  for (let at = 0; at + sizeBytes <= bytes.length; at += sizeBytes) {
    const entry = bytes.subarray(at, at + sizeBytes);
    const atMs = entry.readUInt32LE(secondsAt) * 1_000;
    const type = entry.readInt16LE(0);
    if (type === BOOT_TIME) traces.push(bootEvent(atMs));
    if (type !== USER_PROCESS) continue;
    traces.push(
      loginEvent(atMs, textAt(entry, USER_AT, USER_BYTES), textAt(entry, HOST_AT, HOST_BYTES)),
    );
  }
  return traces;
}

export interface LoggedBoot {
  readonly atMs: number;
  readonly followsShutdown: boolean;
}

/** The last boot in the tail of `/var/log/wtmp`; `undefined` unless another precedes it. */
export function readLastBoot(
  bytes: Buffer,
  { sizeBytes, secondsAt }: UtmpForm,
): LoggedBoot | undefined {
  const boots: LoggedBoot[] = [];
  let followsShutdown = false;
  for (let at = 0; at + sizeBytes <= bytes.length; at += sizeBytes) {
    const entry = bytes.subarray(at, at + sizeBytes);
    const type = entry.readInt16LE(0);
    followsShutdown ||= type === RUN_LEVEL && textAt(entry, USER_AT, USER_BYTES) === 'shutdown';
    if (type !== BOOT_TIME) continue;
    boots.push({ atMs: entry.readUInt32LE(secondsAt) * 1_000, followsShutdown });
    followsShutdown = false;
  }
  return boots.slice(1).at(-1);
}

/** Recent logins and boots from a wtmpdb database, in whole seconds like those from wtmp. */
export async function readWtmpdb(path: string, bytesMax: number): Promise<HostEvent[]> {
  try {
    await using file = await open(path);
    const rows = await readLastRows(file, 'wtmp', bytesMax);
    return rows.flatMap(([, type, user, loginMicros, , , host]) => {
      const atMs = Math.floor(Number(loginMicros) / 1e6) * 1_000;
      if (type === WTMPDB_BOOT) return [bootEvent(atMs)];
      return type === WTMPDB_LOGIN ? [loginEvent(atMs, String(user), String(host ?? ''))] : [];
    });
  } catch (error) {
    // The file is read without a lock, so a concurrent write can look like damage.
    if (hasErrno(error, 'ENOENT') || error instanceof RangeError) return [];
    throw error;
  }
}

function bootEvent(atMs: number): HostEvent {
  return { atMs, kind: 'boot', text: 'the host booted' };
}

function loginEvent(atMs: number, user: string, host: string): HostEvent {
  const from = host === '' ? '' : ` from ${host}`;
  return { atMs, kind: 'login', text: `${user} signed in${from}`.slice(0, 512) };
}

function textAt(entry: Buffer, at: number, length: number): string {
  const field = entry.subarray(at, at + length);
  const end = field.indexOf(0);
  return field.subarray(0, end === -1 ? length : end).toString('utf8');
}
