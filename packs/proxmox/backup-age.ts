import { type Backups, targetText } from './backup-failures';
import { RUNNING_SECONDS_MAX, recordOf } from './backup-history';
import { type BackupJob, includes, targetOf } from './backup-jobs';
import type { BackupRun } from './backup-log';
import type { ArchiveState, BackupPresence } from './backup-presence';
import { type Guest, guestId, guestTitle } from './cluster';
import { type Item, pending, timeText, worstOf } from './item';

export interface AgeRules {
  /** A run that was scheduled before this time should have ended. */
  readonly deadlineSeconds: number;
  readonly running: readonly BackupRun[];
  readonly presence: BackupPresence;
  nextRun(job: BackupJob, afterSeconds: number): Promise<number>;
}

const RUNNING = 'a new backup is running';

/** Compares each guest's last backups with the schedules of its jobs. */
export async function ageItems(backups: Backups, rules: AgeRules): Promise<Item[]> {
  const items = rules.presence.listItems();
  for (const guest of backups.cluster.guests) {
    const byJob: Item[] = [];
    for (const job of backups.jobs.filter((one) => includes(one, guest)))
      byJob.push(await ageItem(guest, job, backups, rules));
    const worst = worstOf(byJob);
    if (worst !== undefined) items.push(worst);
  }
  return items;
}

async function ageItem(
  guest: Guest,
  job: BackupJob,
  { history }: Backups,
  { deadlineSeconds, running, presence, nextRun }: AgeRules,
): Promise<Item> {
  const [name, target] = [guestId(guest), targetOf(job)];
  const record = recordOf(history, guest.vmid, target);
  const { successSeconds, scheduledSeconds = 0 } = record;
  const last = lastText(guest, target, successSeconds);
  const isRecent = async (seconds: number | undefined): Promise<boolean> =>
    seconds !== undefined && (await nextRun(job, seconds)) >= deadlineSeconds;
  // A task that waits for another one has not yet logged its target.
  const own = running.filter((run) => (run.target ?? target) === target);
  if (successSeconds !== undefined && (await isRecent(successSeconds))) {
    const { usableSeconds, newest } = presence.of(guest.vmid, target, record);
    if (newest !== 'failed verification' && (await isRecent(usableSeconds)))
      return { name, state: 'ok', text: lastText(guest, target, usableSeconds) };
    const doubt = doubtOf(newest, guest, own);
    if (doubt !== undefined) return pending(name, `${last}; ${doubt}`);
    const backup = `the backup of ${guestTitle(guest)}${targetText(target)}`;
    return { name, state: 'warning', text: `${backup} at ${timeText(successSeconds)} ${newest}` };
  }
  // A node that could not be read may have backed it up until it arrived here.
  const unknownUntilSeconds = history.arrivals[guest.vmid] ?? 0;
  const fromSeconds = Math.max(successSeconds ?? scheduledSeconds, unknownUntilSeconds);
  const dueSeconds = await nextRun(job, fromSeconds);
  if (dueSeconds >= deadlineSeconds)
    return pending(name, `${last}; it is judged after its job's next run`);
  const isExcusable = deadlineSeconds - dueSeconds < RUNNING_SECONDS_MAX;
  return isExcusable && own.some((run) => mayReach(run, guest))
    ? pending(name, `${last}; ${RUNNING}`)
    : { name, state: 'warning', text: `${last}; one was due at ${timeText(dueSeconds)}` };
}

function doubtOf(
  newest: ArchiveState,
  { vmid }: Guest,
  running: readonly BackupRun[],
): string | undefined {
  if (typeof newest === 'object') return newest.doubt;
  // A task prunes a guest's old backups long before it ends.
  const isReplaced =
    newest === 'no longer exists' && running.some(({ stamps }) => stamps.has(vmid));
  return isReplaced ? RUNNING : undefined;
}

function mayReach({ requested }: BackupRun, { vmid }: Guest): boolean {
  return requested.length === 0 || requested.includes(vmid);
}

function lastText(guest: Guest, target: string, seconds: number | undefined): string {
  return seconds === undefined
    ? `${guestTitle(guest)} has no recorded backup${targetText(target)}`
    : `${guestTitle(guest)} was last backed up${targetText(target)} at ${timeText(seconds)}`;
}
