import { type Backups, targetText } from './backup-failures';
import { recordOf } from './backup-history';
import { type BackupJob, includes, targetOf } from './backup-jobs';
import type { BackupPresence } from './backup-presence';
import { type Guest, guestId, guestTitle } from './cluster';
import { type Item, timeText, worstOf } from './item';

export interface AgeRules {
  /** A run that was scheduled before this time should have ended. */
  readonly deadlineSeconds: number;
  /** A backup is running that may still reach the guest. */
  readonly isRunning: boolean;
  readonly presence: BackupPresence;
  nextRun(job: BackupJob, afterSeconds: number): Promise<number>;
}

/** Compares each guest's last backups with the schedules of its jobs. */
export async function ageItems(backups: Backups, rules: AgeRules): Promise<Item[]> {
  const items = rules.presence.errorItems();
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
  { deadlineSeconds, isRunning, presence, nextRun }: AgeRules,
): Promise<Item> {
  const target = targetOf(job);
  const record = recordOf(history, guest.vmid, target);
  const { successSeconds, scheduledSeconds = 0 } = record;
  const item = (state: Item['state'], text: string): Item => ({
    name: guestId(guest),
    state,
    text,
  });
  const lastText = (seconds: number | undefined): string =>
    seconds === undefined
      ? `${guestTitle(guest)} has no recorded backup${targetText(target)}`
      : `${guestTitle(guest)} was last backed up${targetText(target)} at ${timeText(seconds)}`;
  const isRecent = async (seconds: number | undefined): Promise<boolean> =>
    seconds !== undefined && (await nextRun(job, seconds)) >= deadlineSeconds;
  const undecided = item('skipped', lastText(successSeconds));
  if (successSeconds !== undefined && (await isRecent(successSeconds))) {
    const { usableSeconds, loss } = presence.of(guest.vmid, target, record);
    if (loss !== 'failed verification' && (await isRecent(usableSeconds)))
      return item('ok', lastText(usableSeconds));
    // A running job prunes old backups before its log is read.
    if (loss === undefined || isRunning) return undecided;
    const backup = `the backup of ${guestTitle(guest)}${targetText(target)}`;
    return item('warning', `${backup} at ${timeText(successSeconds)} ${loss}`);
  }
  // A node that could not be read may have backed it up until it arrived here.
  const unknownUntilSeconds = history.arrivals[guest.vmid] ?? 0;
  const fromSeconds = Math.max(successSeconds ?? scheduledSeconds, unknownUntilSeconds);
  const dueSeconds = await nextRun(job, fromSeconds);
  if (dueSeconds >= deadlineSeconds || isRunning) return undecided;
  return item('warning', `${undecided.text}; one was due at ${timeText(dueSeconds)}`);
}
