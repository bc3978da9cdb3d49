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

/**
 * The rolling backups to delete. Manual backups are never deleted. Backups that failed their test
 * restore or have a future date are counted separately, so that they do not displace good ones.
 */
export function expiredBackups(
  backups: readonly BackupRow[],
  rule: RetentionRule,
  nowMs: number,
): BackupRow[] {
  const rolling = backups
    .filter(({ kind }) => kind === 'rolling')
    .sort((one, other) => other.atMs - one.atMs);
  const newestFailed = rolling.slice(0, 1).filter(({ verified }) => verified?.ok === false);
  const usable = rolling.filter(({ verified }) => verified?.ok !== false);
  const isFuture = ({ atMs }: BackupRow) => atMs > nowMs + DAY_MS;
  const past = retained(
    usable.filter((backup) => !isFuture(backup)),
    rule,
    nowMs,
  );
  const bytesMax = past.reduce((left, { sizeBytes }) => left - sizeBytes, rule.bytesMax);
  const future = retained(usable.filter(isFuture), { ...rule, bytesMax }, nowMs);
  const kept = new Set([...newestFailed, ...past, ...future]);
  return rolling.filter((backup) => !kept.has(backup));
}

function retained(
  newestFirst: readonly BackupRow[],
  { keep, days, bytesMax }: RetentionRule,
  nowMs: number,
): BackupRow[] {
  const daysSeen = new Set<number>();
  let bytes = 0;
  return newestFirst.filter((backup, index) => {
    const day = Math.floor(backup.atMs / DAY_MS);
    const isOfDay = !daysSeen.has(day) && backup.atMs > nowMs - days * DAY_MS;
    daysSeen.add(day);
    const isWanted = index < keep || isOfDay;
    const fits = index < ALWAYS || bytes + backup.sizeBytes <= bytesMax;
    if (isWanted && fits) bytes += backup.sizeBytes;
    return isWanted && fits;
  });
}
