import { type Backups, targetText } from './backup-failures';
import { recordOf } from './backup-history';
import { type BackupJob, includes, targetOf } from './backup-jobs';
import { type Guest, guestId, guestTitle } from './cluster';
import { type Item, timeText, worstOf } from './item';

export interface AgeRules {
  /** A run that was scheduled before this time should have ended. */
  readonly deadlineSeconds: number;
  /** A backup is running that may still reach the guest. */
  readonly isRunning: boolean;
  nextRun(job: BackupJob, afterSeconds: number): Promise<number>;
}

/** Compares each guest's last backups with the schedules of its jobs. */
export async function ageItems(backups: Backups, rules: AgeRules): Promise<Item[]> {
  const items: Item[] = [];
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
  { deadlineSeconds, isRunning, nextRun }: AgeRules,
): Promise<Item> {
  const target = targetOf(job);
  const { successSeconds, scheduledSeconds = 0 } = recordOf(history, guest.vmid, target);
  const last =
    successSeconds === undefined
      ? `has no recorded backup${targetText(target)}`
      : `was last backed up${targetText(target)} at ${timeText(successSeconds)}`;
  const item = { name: guestId(guest), text: `${guestTitle(guest)} ${last}` };
  // A node that could not be read may have backed it up until it arrived here.
  const unknownUntilSeconds = history.arrivals[guest.vmid] ?? 0;
  if (successSeconds !== undefined && (await nextRun(job, successSeconds)) >= deadlineSeconds)
    return { ...item, state: 'ok' };
  const fromSeconds = Math.max(successSeconds ?? scheduledSeconds, unknownUntilSeconds);
  const dueSeconds = await nextRun(job, fromSeconds);
  if (dueSeconds >= deadlineSeconds || isRunning) return { ...item, state: 'skipped' };
  return {
    ...item,
    state: 'warning',
    text: `${item.text}; one was due at ${timeText(dueSeconds)}`,
  };
}
