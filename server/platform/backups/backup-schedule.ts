import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Claim } from '../jobs/claims';
import type { BackupFiles } from './backup-files';
import type { BackupService } from './backup-service';
import { expiredBackups, type RetentionRule } from './retention';

export interface BackupScheduleDeps {
  readonly files: BackupFiles;
  readonly backups: Pick<BackupService, 'create' | 'settled'>;
  /** Only the claim holder makes rolling backups. */
  readonly claim: Claim;
  readonly clock: Clock;
  readonly log: Log;
  /** 0 for none. */
  readonly intervalMs: number;
  /** Whether the last backup failed or is overdue. */
  readonly hasProblem: () => boolean;
  /** The time from which ages are measured. */
  readonly retentionMs: () => Promise<number>;
  readonly rule: () => Promise<RetentionRule>;
}

/** Avoids startup load, and backups of servers that run for only minutes. */
const INITIAL_DELAY_MS = 10 * 60_000;
const POLL_INTERVAL_MS = 60_000;
const RETRY_MS = 15 * 60_000;

/** Creates rolling backups when due and deletes expired ones. */
export function startBackupSchedule(deps: BackupScheduleDeps): Job {
  const { files, backups, claim, clock, log, intervalMs } = deps;
  let notBeforeMs = Number.NEGATIVE_INFINITY;

  async function turn(): Promise<void> {
    if (!isDue()) return;
    try {
      await backups.create('server', { kind: 'rolling', withKeys: true });
      await backups.settled();
      if (deps.hasProblem()) notBeforeMs = clock.nowMs() + RETRY_MS;
      await removeSurplus();
    } catch (error) {
      notBeforeMs = clock.nowMs() + RETRY_MS;
      log.warn('scheduled backup failed, retrying later', { reason: messageOf(error) });
    }
  }

  function isDue(): boolean {
    if (intervalMs === 0 || clock.nowMs() < notBeforeMs) return false;
    // A backup from when the clock was far ahead does not count.
    const hasRecent = files
      .list()
      .some(({ kind, atMs }) => kind === 'rolling' && Math.abs(clock.wallMs() - atMs) < intervalMs);
    return !hasRecent || deps.hasProblem();
  }

  async function removeSurplus(): Promise<void> {
    for (const { name } of expiredBackups(
      files.list(),
      await deps.rule(),
      await deps.retentionMs(),
    )) {
      files.remove(name);
      log.info('expired backup removed', { name });
    }
  }

  const job = new Job({ clock, claim, pauseMs: POLL_INTERVAL_MS, run: turn });
  job.wakeWithin(INITIAL_DELAY_MS);
  return job;
}
