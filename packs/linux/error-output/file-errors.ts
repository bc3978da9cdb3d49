import type { Host } from '@/agent/collectors/host';
import type { FileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { MINUTE_MS } from '@/common/base/duration';
import { perHost } from '../per-host';
import { isErrorLine } from './error-line';

export interface FileErrors {
  readonly perMinute: number;
  /** The file with the most errors. */
  readonly path: string;
}

interface UnitFiles {
  readonly searchedMs: number;
  /** Whether the next run searches again, because a service that is starting opens more files. */
  readonly isNew: boolean;
  readonly cursors: Map<string, FileCursor | undefined>;
}

const SEARCH_MS = 30 * MINUTE_MS;
const PROCESSES_MAX = 2;
const DESCRIPTORS_MAX = 32;
const UNIT_FILES_MAX = 4;
const FILES_MAX = 32;
/** A rate needs only a sample, so a run reads the newest lines of a busy log. */
const SAMPLE_BYTES = 32_768;

const known = perHost(() => new Map<string, UnitFiles>());

/**
 * Errors in the log files that services hold open.
 * @param groups the directory of each service's control group
 */
export async function fileErrors(
  host: Host,
  groups: ReadonlyMap<string, string>,
  spanMs: number,
): Promise<Map<string, FileErrors>> {
  const units = known(host);
  for (const unit of units.keys()) if (!groups.has(unit)) units.delete(unit);
  const errors = new Map<string, FileErrors>();
  let room = FILES_MAX;
  for (const [unit, group] of groups) {
    const files = withFoundFiles(host, group, units.get(unit));
    units.set(unit, files);
    const paths = [...files.cursors.keys()].slice(0, room);
    room -= paths.length;
    const counts: number[] = [];
    for (const path of paths) counts.push(await countErrors(path, files.cursors));
    const total = counts.reduce((sum, count) => sum + count, 0);
    const path = paths[counts.indexOf(Math.max(...counts))] ?? '';
    if (total > 0) errors.set(unit, { perMinute: (total * MINUTE_MS) / spanMs, path });
  }
  return errors;
}

function withFoundFiles(host: Host, group: string, before: UnitFiles | undefined): UnitFiles {
  const nowMs = host.nowMs();
  if (before !== undefined && !before.isNew && nowMs - before.searchedMs < SEARCH_MS) return before;
  const paths = openLogs(host, group);
  const cursors = new Map(paths.map((path) => [path, before?.cursors.get(path)]));
  // A service that is restarting has no files for a moment.
  if (paths.length === 0 && before?.cursors.size && !before.isNew)
    return { ...before, isNew: true };
  return { searchedMs: nowMs, isNew: before === undefined && paths.length === 0, cursors };
}

function openLogs(host: Host, group: string): string[] {
  const pids = host.tryText(`${group}/cgroup.procs`)?.match(/\d+/g) ?? [];
  const paths = pids.slice(0, PROCESSES_MAX).flatMap((pid) =>
    host
      .list(`/proc/${pid}/fd`)
      .filter((descriptor) => Number(descriptor) < DESCRIPTORS_MAX)
      .flatMap((descriptor) => {
        const path = host.readLink(`/proc/${pid}/fd/${descriptor}`) ?? '';
        return isLog(path, descriptor) && isWritten(host, pid, descriptor) ? [path] : [];
      }),
  );
  return [...new Set(paths)].slice(0, UNIT_FILES_MAX);
}

/** Databases also name their binary files `.log`, but keep them outside log directories. */
function isLog(path: string, descriptor: string): boolean {
  if (!/^\/(?!dev\/|proc\/|sys\/|memfd:)[^*]+$/.test(path)) return false;
  if (/access[^/]*$| \(deleted\)$/.test(path)) return false;
  return /^[12]$/.test(descriptor) || /\/(?:\w+_)?logs?\/.*(?:log|\.err)$/.test(path);
}

/** A log shipper reads the files of other services. The flags are octal; see proc_pid_fdinfo(5). */
function isWritten(host: Host, pid: string, descriptor: string): boolean {
  return /^flags:\s*\d*[12]$/m.test(host.tryText(`/proc/${pid}/fdinfo/${descriptor}`) ?? '');
}

/** A file that cannot be read, such as one in another mount namespace, is dropped. */
async function countErrors(path: string, cursors: UnitFiles['cursors']): Promise<number> {
  const reading = newReading();
  let count = 0;
  const onLine = (line: string): boolean => {
    count += Number(isErrorLine(line));
    return true;
  };
  try {
    const options = { onLine, reading, backlogBytesMax: SAMPLE_BYTES };
    cursors.set(path, await followFile(path, cursors.get(path), options));
  } catch {
    cursors.delete(path);
  }
  return count * (1 + reading.skippedBytes / SAMPLE_BYTES);
}
