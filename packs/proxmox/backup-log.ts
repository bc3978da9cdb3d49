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
  /** A problem that is not one guest's. */
  readonly problem: BackupProblem | undefined;
}

/** A task has one status for all of its guests, so only the log shows which of them failed. */
export function parseBackupLog(task: Task, lines: readonly string[]): BackupRun {
  const command = lines.find((line) => line.startsWith('INFO: starting new backup job: '));
  const guests = guestResults(lines, task.status);
  const problem = jobProblem(task, [...guests.values()], lines);
  if (command === undefined) {
    const target = /could not activate storage '([^']+)'/.exec(task.status)?.[1];
    return { target, requested: task.vmid === undefined ? [] : [task.vmid], guests, problem };
  }
  // Quoted values, such as the notes template, may contain anything.
  const words: string[] = command.match(/(?:'[^']*'|[^\s'])+/g) ?? [];
  const option = (name: string): string | undefined =>
    words.includes(name) ? words[words.indexOf(name) + 1]?.replaceAll("'", '') : undefined;
  const ids = /: vzdump((?: \d+)*)/.exec(command)?.[1]?.match(/\d+/g) ?? [];
  const target = option('--storage') ?? option('--dumpdir') ?? '';
  return { target, requested: ids.map(Number), guests, problem };
}

function guestResults(
  lines: readonly string[],
  status: string,
): Map<number, BackupProblem | undefined> {
  const guests = new Map<number, BackupProblem | undefined>();
  let warning: BackupProblem | undefined;
  for (const line of lines) {
    const [, started] = /^INFO: Starting Backup of VM (\d+)/.exec(line) ?? [];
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
