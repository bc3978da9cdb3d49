import type { ReactElement } from 'react';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import type {
  PatchHostRow,
  PatchRunRow,
  PatchRunState,
  ShownHostState,
} from '@/common/patching/patch-run';

type Look = readonly [kind: StatusKind, label: string];

const INCOMPLETE: Look = ['warning', 'Incomplete'];
const PAUSED: Look = ['pending', 'Paused'];

const RUNS: Readonly<Record<PatchRunState, Look>> = {
  scheduled: ['pending', 'Scheduled'],
  running: ['pending', 'Running'],
  stopped: ['critical', 'Stopped'],
  done: ['ok', 'Done'],
  cancelled: ['revoked', 'Cancelled'],
};

const HOSTS: Readonly<Record<ShownHostState, Look>> = {
  waiting: ['pending', 'Waiting'],
  downloading: ['pending', 'Downloading'],
  'checking-roles': ['pending', 'Checking services'],
  draining: ['pending', 'Draining'],
  installing: ['pending', 'Installing'],
  rebooting: ['pending', 'Rebooting'],
  verifying: ['pending', 'Verifying'],
  returning: ['pending', 'Returning'],
  updated: ['ok', 'Updated'],
  current: ['ok', 'Up to date'],
  incomplete: INCOMPLETE,
  skipped: ['warning', 'Skipped'],
  failed: ['critical', 'Failed'],
  releasing: ['pending', 'Releasing'],
  released: ['warning', 'Released'],
};

/** A finished run is OK only if its updates are in effect on every host. */
export function RunStatus({
  run: { state, counts, isIncomplete, isPaused },
}: {
  run: PatchRunRow;
}): ReactElement {
  const look = state === 'done' && isIncomplete ? INCOMPLETE : RUNS[state];
  const [kind, word] = isPaused ? PAUSED : look;
  return <Status kind={counts.failed === undefined ? kind : 'critical'} word={word} />;
}

export function HostStatus({ host }: { host: PatchHostRow }): ReactElement {
  const [kind, word] = HOSTS[host.shownState];
  return <Status kind={kind} word={word} />;
}
