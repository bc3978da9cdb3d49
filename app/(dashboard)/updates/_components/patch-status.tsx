import type { ReactElement } from 'react';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { shownState } from '@/common/patching/patch-gaps';
import type {
  PatchHostRow,
  PatchHostState,
  PatchRunRow,
  PatchRunState,
} from '@/common/patching/patch-run';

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

const INCOMPLETE: Look = ['warning', 'Incomplete'];

/** A finished run is OK only if its updates are in effect on every host. */
export function RunStatus({
  run: { state, counts, isIncomplete },
}: {
  run: PatchRunRow;
}): ReactElement {
  const [kind, word] = state === 'done' && isIncomplete ? INCOMPLETE : RUNS[state];
  return <Status kind={counts.failed === undefined ? kind : 'critical'} word={word} />;
}

export function HostStatus({ host }: { host: PatchHostRow }): ReactElement {
  const state = shownState(host);
  const [kind, word] = state === 'incomplete' ? INCOMPLETE : HOSTS[state];
  return <Status kind={kind} word={word} />;
}
