import { reasonText } from './item';
import type { Task } from './tasks';

export interface BackupProblem {
  readonly state: 'warning' | 'critical';
  readonly text: string;
}

/** The result of one vzdump task. */
export interface BackupRun {
  /** A storage or directory; empty for the default, and `undefined` if the log does not name it. */
  readonly target: string | undefined;
  /** The guests that its command line names; none for a pool or all guests. */
  readonly requested: readonly number[];
  /** Each guest that it reached, with its problem if it had one. */
  readonly guests: ReadonlyMap<number, BackupProblem | undefined>;
  /** By guest, the part of its archive's name that distinguishes it from the guest's others. */
  readonly stamps: ReadonlyMap<number, string>;
  /** A problem that is not one guest's. */
  readonly problem: BackupProblem | undefined;
}

const STARTED = /^INFO: Starting Backup of VM (\d+)/;

/** A task has one status for all of its guests, so only the log shows which of them failed. */
export function parseBackupLog(task: Task, lines: readonly string[]): BackupRun {
  const command = lines.find((line) => line.startsWith('INFO: starting new backup job: '));
  const guests = guestResults(lines, task.status);
  const problem = jobProblem(task, [...guests.values()], lines);
  const found = { guests, stamps: archiveStamps(lines), problem };
  if (command === undefined) {
    const target = /could not activate storage '([^']+)'/.exec(task.status)?.[1];
    return { target, requested: task.vmid === undefined ? [] : [task.vmid], ...found };
  }
  // Quoted values, such as the notes template, may contain anything.
  const words: string[] = command.match(/(?:'[^']*'|[^\s'])+/g) ?? [];
  const option = (name: string): string | undefined =>
    words.includes(name) ? words[words.indexOf(name) + 1]?.replaceAll("'", '') : undefined;
  const ids = /: vzdump((?: \d+)*)/.exec(command)?.[1]?.match(/\d+/g) ?? [];
  const target = option('--storage') ?? option('--dumpdir') ?? '';
  return { target, requested: ids.map(Number), ...found };
}

/** The time in the name, if it has one: users may rename an archive around it. */
function archiveStamps(lines: readonly string[]): Map<number, string> {
  const stamps = new Map<number, string>();
  let vmid = 0;
  for (const line of lines) {
    vmid = Number(STARTED.exec(line)?.[1] ?? vmid);
    const name = /^INFO: creating (?:.+ )?archive '(?:.*\/)?(.+)'/.exec(line)?.[1];
    if (name !== undefined)
      stamps.set(vmid, /\d{4}(?:[-_T:]\d\d){5}(?!\d)/.exec(name)?.[0] ?? name);
  }
  return stamps;
}

function guestResults(
  lines: readonly string[],
  status: string,
): Map<number, BackupProblem | undefined> {
  const guests = new Map<number, BackupProblem | undefined>();
  let warning: BackupProblem | undefined;
  for (const line of lines) {
    const [, started] = STARTED.exec(line) ?? [];
    const [, finished] = /^INFO: Finished Backup of VM (\d+)/.exec(line) ?? [];
    const [, failed, reason = ''] = /^ERROR: Backup of VM (\d+) failed - (.*)/.exec(line) ?? [];
    if (started !== undefined) {
      warning = undefined;
      guests.set(Number(started), problemOf('critical', `it did not finish (${status})`));
    }
    if (finished !== undefined) guests.set(Number(finished), warning);
    if (failed !== undefined) guests.set(Number(failed), problemOf('critical', reason));
    warning ??= warningIn(line);
  }
  return guests;
}

function jobProblem(
  { status, hasSucceeded, vmid }: Task,
  guests: readonly (BackupProblem | undefined)[],
  lines: readonly string[],
): BackupProblem | undefined {
  if (status === 'OK') return undefined;
  const hasGuest = (state: string): boolean => guests.some((guest) => guest?.state === state);
  if (hasSucceeded) {
    if (hasGuest('warning')) return undefined;
    return lines.map(warningIn).find(Boolean) ?? problemOf('warning', status);
  }
  const isExplained = hasGuest('critical') && (status === 'job errors' || vmid !== undefined);
  return isExplained ? undefined : problemOf('critical', status);
}

function warningIn(line: string): BackupProblem | undefined {
  return line.startsWith('WARN: ') ? problemOf('warning', line.slice(6)) : undefined;
}

function problemOf(state: BackupProblem['state'], text: string): BackupProblem {
  return { state, text: reasonText(text) };
}
