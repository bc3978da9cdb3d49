import type { ReactElement } from 'react';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import type { PatchHostState, PatchRunRow, PatchRunState } from '@/common/patching/patch-run';

type Look = readonly [kind: StatusKind, label: string];

const RUNS: Readonly<Record<PatchRunState, Look>> = {
  scheduled: ['pending', 'Scheduled'],
  running: ['pending', 'Running'],
  stopped: ['critical', 'Stopped'],
  done: ['ok', 'Done'],
  cancelled: ['revoked', 'Cancelled'],
};

const HOSTS: Readonly<Record<PatchHostState, Look>> = {
  waiting: ['pending', 'Waiting'],
  downloading: ['pending', 'Downloading'],
  'checking-roles': ['pending', 'Checking roles'],
  draining: ['pending', 'Draining'],
  installing: ['pending', 'Installing'],
  rebooting: ['pending', 'Rebooting'],
  verifying: ['pending', 'Verifying'],
  returning: ['pending', 'Returning'],
  updated: ['ok', 'Updated'],
  current: ['ok', 'Up to date'],
  skipped: ['warning', 'Skipped'],
  failed: ['critical', 'Failed'],
  releasing: ['pending', 'Releasing'],
  released: ['warning', 'Released'],
};

/** A finished run is OK only if it left no host out. */
export function RunStatus({
  run: { state, counts, reason, untilMs, scheduleId },
}: {
  run: PatchRunRow;
}): ReactElement {
  const hasGap = (counts.skipped ?? counts.released) !== undefined || reason !== '';
  const isSchedule = untilMs !== null && scheduleId === null;
  const isPartial = state === 'done' && hasGap && !isSchedule;
  const [kind, word] = isPartial ? (['warning', 'Partly done'] as const) : RUNS[state];
  return <Status kind={counts.failed === undefined ? kind : 'critical'} word={word} />;
}

export function HostStatus({ state }: { state: PatchHostState }): ReactElement {
  const [kind, word] = HOSTS[state];
  return <Status kind={kind} word={word} />;
}
