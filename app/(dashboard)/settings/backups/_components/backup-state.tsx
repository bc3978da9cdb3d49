'use client';
import { CopyButton } from '@/app/_components/ui/copy-button';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { StatusIcon } from '@/app/_components/ui/status';
import { useInstallation } from '@/app/_lib/installation';
import { useNow } from '@/app/_lib/now';
import type { BackupState } from '@/common/admin/backup';
import { RESTORE_ADVICE } from '@/common/admin/installation';
import { formatMs, formatSeconds } from '@/common/base/format';
import { backupStatus } from './prepare-backups';

/** Backup availability, location and restore instructions. */
export function BackupStateCard({ state }: { state: BackupState }) {
  const { lastFailure, running } = state;
  const restore = RESTORE_ADVICE[useInstallation().kind];
  const kind = useNow((nowMs) => backupStatus(state, nowMs).kind);
  const words = useNow((nowMs) => backupStatus(state, nowMs).words);
  return (
    <section
      aria-label="Backup status"
      className="flex flex-col gap-3 rounded-lg border border-line bg-surface px-4 py-3"
    >
      <div role="status" className="flex items-start gap-2">
        <StatusIcon kind={kind} className="mt-0.5" />
        <div className="min-w-0 [overflow-wrap:anywhere]">
          <p className="font-medium">{words}</p>
          {running !== null && (
            <p className="text-ink-2">
              In progress: {running.what}, started <RelativeTime atMs={running.sinceMs} />
            </p>
          )}
          {lastFailure !== null && (
            <p className="text-ink-2">
              The last attempt failed <RelativeTime atMs={lastFailure.atMs} />: {lastFailure.reason}
            </p>
          )}
        </div>
      </div>
      <dl className="grid gap-x-6 gap-y-1 max-sm:[&>dt]:not-first:mt-2 sm:grid-cols-[auto_minmax(0,1fr)]">
        <dt className="text-ink-3">Schedule</dt>
        <dd>
          {state.intervalMs === 0
            ? 'off'
            : `every ${formatSeconds(state.intervalMs / 1_000)}; retains the last ${state.keep}, plus one per day for a week`}
        </dd>
        <dt className="text-ink-3">Directory</dt>
        <dd className="-my-1.5 flex items-center gap-1">
          <code className="min-w-0 font-mono [overflow-wrap:anywhere]">{state.directory}</code>
          <CopyButton text={state.directory} label="Copy path" />
        </dd>
        {state.lastPauseMs !== null && (
          <>
            <dt className="text-ink-3">Database pause</dt>
            <dd>{formatMs(state.lastPauseMs)} during the last backup</dd>
          </>
        )}
        <dt className="text-ink-3">To restore</dt>
        <dd>
          {restore.text} <code className="font-mono">{restore.code}</code> on the server host
        </dd>
      </dl>
      <p className="text-small text-ink-3">
        Backups are stored on the server host and would be lost with it. Copy them elsewhere, or set
        OPSBRO_BACKUP_DIRECTORY to remote storage.
      </p>
    </section>
  );
}
