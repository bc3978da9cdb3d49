import { existsSync, readdirSync, readFileSync } from 'node:fs';

export interface Descendant {
  readonly pid: number;
  readonly command: string;
  /** Its session ID, which is the PID of the detached child that started it, if any. */
  readonly session: number;
}

/** The IDs of all processes. Empty without Linux's /proc. */
export function listProcesses(): readonly string[] {
  return HAS_PROC ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
}

const HAS_PROC = existsSync('/proc/self/stat');

/**
 * Finds the processes that this one's children started. An orphan loses its parent ID, but it stays
 * in a detached child's session, or inherits `variable`.
 * @param older process IDs to skip
 * @param variable as `NAME=value`
 */
export function findDescendants(
  older: ReadonlySet<string>,
  sessions: ReadonlySet<number>,
  variable: string,
): Descendant[] {
  return listProcesses().flatMap((pid) => {
    if (older.has(pid)) return [];
    const stat = read(pid, 'stat');
    const [state, parent, , session] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (stat === '' || state === 'Z' || Number(parent) === process.pid) return [];
    const isOurs =
      sessions.has(Number(session)) || read(pid, 'environ').split('\0').includes(variable);
    if (!isOurs) return [];
    const command = read(pid, 'cmdline').replaceAll('\0', ' ').trim();
    return [{ pid: Number(pid), command, session: Number(session) }];
  });
}

/** Empty if the process has exited or belongs to another user. */
function read(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}
