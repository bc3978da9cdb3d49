import type { BackupRow } from '@/common/admin/backup';

export interface RetentionRule {
  /** The number of newest backups to keep, regardless of age. */
  readonly keep: number;
  /** Also keeps the newest backup of each of this many recent UTC days. */
  readonly days: number;
  /** The total size limit. The oldest are deleted first, but never the newest two. */
  readonly bytesMax: number;
}

const DAY_MS = 86_400_000;
const ALWAYS = 2;

/** The rolling backups to delete. Manual backups are never deleted. */
export function expiredBackups(
  backups: readonly BackupRow[],
  { keep, days, bytesMax }: RetentionRule,
  nowMs: number,
): BackupRow[] {
  const rolling = backups
    .filter(({ kind }) => kind === 'rolling')
    .sort((one, other) => other.atMs - one.atMs);
  const daysSeen = new Set<number>();
  let bytes = 0;
  return rolling.filter((backup, index) => {
    const day = Math.floor(backup.atMs / DAY_MS);
    const isOfDay = !daysSeen.has(day) && backup.atMs > nowMs - days * DAY_MS;
    daysSeen.add(day);
    const isWanted = index < keep || isOfDay;
    const fits = index < ALWAYS || bytes + backup.sizeBytes <= bytesMax;
    if (isWanted && fits) bytes += backup.sizeBytes;
    return !(isWanted && fits);
  });
}
