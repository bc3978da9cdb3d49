import type { StatusKind } from '@/app/_components/ui/status';
import type { BackupState } from '@/common/admin/backup';
import { formatElapsed } from '@/common/base/format';

interface BackupSummary {
  readonly kind: StatusKind;
  readonly words: string;
}

/** Backups are overdue after this long without a success. */
const OVERDUE_MS = 2 * 86_400_000;

/** One-line backup status. */
export function backupStatus({ lastOkMs, lastFailure }: BackupState, nowMs: number): BackupSummary {
  const failing = lastFailure !== null && lastFailure.atMs > (lastOkMs ?? 0);
  if (lastOkMs === null) {
    return failing
      ? { kind: 'critical', words: 'No backups exist and the last attempt failed' }
      : { kind: 'pending', words: 'No backups yet' };
  }
  const words = `Last successful backup: ${formatElapsed(nowMs - lastOkMs)}`;
  if (nowMs - lastOkMs > OVERDUE_MS) return { kind: 'critical', words };
  return { kind: failing ? 'warning' : 'ok', words };
}
