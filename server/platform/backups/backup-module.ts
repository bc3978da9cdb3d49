import { rmSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import { MIGRATIONS_DIRECTORY } from '@/server/db/migrate';
import { runTransferProcess } from '@/server/db/transfer/transfer-process';
import type { AuditService } from '../audit/audit-service';
import type { Claim } from '../jobs/claims';
import type { Lifecycle } from '../jobs/lifecycle';
import { findRetentionMs } from '../jobs/retention-job';
import type { Bus } from '../live/bus';
import { createBackupFiles } from './backup-files';
import { startBackupSchedule } from './backup-schedule';
import { BackupService } from './backup-service';
import { BackupWatch } from './backup-watch';
import { removeStaleCopies, takeBackup } from './take-backup';

export interface BackupConfig {
  /** Default: `backups/` in the server's data directory. */
  readonly directory?: string | undefined;
  readonly intervalMs: number;
  readonly keep: number;
}

export interface BackupModuleDeps {
  readonly lifecycle: Lifecycle;
  readonly database: Database;
  readonly databaseUrl?: string | undefined;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly claim: Claim;
  readonly clock: Clock;
  readonly log: Log;
  readonly directory: string;
  readonly version: string;
  readonly backup?: BackupConfig | undefined;
}

const BACKUP_DEFAULTS: BackupConfig = { intervalMs: 6 * 3_600_000, keep: 8 };

const WATCH_INTERVAL_MS = 60_000;
const DAYS = 7;
/** The maximum share of free space plus existing backups. */
const SHARE_MAX = 0.5;

/** Manual and scheduled backups. */
export async function openBackupModule(deps: BackupModuleDeps) {
  const { directory, database, databaseUrl, version } = deps;
  const { intervalMs, keep, directory: chosen } = deps.backup ?? BACKUP_DEFAULTS;
  const files = createBackupFiles(chosen ?? join(directory, 'backups'));
  const scratch = join(directory, 'pg.test-restore');
  removeStaleCopies(directory);
  rmSync(scratch, { recursive: true, force: true });
  const watch = new BackupWatch({ ...deps, intervalMs });
  await watch.update();
  const run = () => watch.update();
  const watchJob = new Job({ clock: deps.clock, pauseMs: WATCH_INTERVAL_MS, run }).start();
  deps.lifecycle.onStop(() => watchJob.stop());
  const backups = new BackupService({
    ...deps,
    watch,
    files,
    intervalMs,
    keep,
    take: (options) => takeBackup({ database, databaseUrl, directory, version }, options),
    async verify(name, signal) {
      const file = files.pathOf(name);
      const migrationsDirectory = MIGRATIONS_DIRECTORY;
      await runTransferProcess({ kind: 'verify', file, scratch, migrationsDirectory }, { signal });
    },
  });
  const schedule = startBackupSchedule({
    ...deps,
    files,
    backups,
    intervalMs,
    hasProblem: () => watch.problems().length > 0,
    retentionMs: () => findRetentionMs(database, deps.clock.wallMs()),
    async rule() {
      const { bavail, bsize } = await statfs(files.directory);
      const usedBytes = files.list().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
      return { keep, days: DAYS, bytesMax: (bavail * bsize + usedBytes) * SHARE_MAX };
    },
  });
  deps.lifecycle.onStop(async () => {
    const stopping = schedule.stop();
    await backups.stop();
    await stopping;
    rmSync(scratch, { recursive: true, force: true });
  });
  return {
    services: { backups },
    problems: () => watch.problems(),
  };
}
