import type { Cluster, Guest } from './cluster';
import type { GuestRecord } from './guest-record';
import { type Item, reasonText, timeText } from './item';
import type { Task } from './tasks';

export interface GuestStatus extends Pick<Item, 'state' | 'text'> {
  /** It is stopped, which an operator may accept. */
  readonly isDown?: boolean;
}

export interface Circumstances {
  readonly cluster: Cluster;
  readonly runningTasks: readonly Task[];
  readonly isOnDemand: boolean;
}

/** Covers a reboot, and the delay between a change and its task. */
const DOWN_GRACE_SECONDS = 60;
/** Covers the start of guests at boot, slow shutdowns and the moves of HA. */
const SLOW_GRACE_SECONDS = 600;
const RESTART_SHOWN_SECONDS = 900;
/** After this long, a task counts as hung. Backups and migrations copy whole disks. */
const TASK_SECONDS_MAX = 3_600;
const COPY_SECONDS_MAX = 86_400;

const FAILED_STATES: Readonly<Record<string, string>> = {
  'io-error': 'is paused after an I/O error; check whether its storage is full or unreachable',
  'internal-error': 'is paused after an internal error of QEMU',
  'guest-panicked': 'has had a kernel panic',
  watchdog: 'was paused by its watchdog',
};
const HA_FAILED = ['error', 'fence', 'recovery'];
const HA_OFF = ['stopped', 'disabled', 'request_stop'];
const HA_MOVING = ['request_start', 'request_start_balance', 'migrate', 'relocate'];
const SKIPPED: GuestStatus = { state: 'skipped', text: 'is changing its state' };

/** @returns `undefined` for a guest that is meant to be off */
export function guestStatus(
  guest: Guest,
  record: GuestRecord,
  now: Circumstances,
): GuestStatus | undefined {
  const hastate = guest.hastate ?? '';
  if (HA_FAILED.includes(hastate))
    return { state: 'critical', text: `is in the HA state ${hastate}` };
  const failure = FAILED_STATES[guest.status];
  if (failure !== undefined) return { state: 'critical', text: failure };
  if (guest.status === 'unknown')
    return { state: 'unknown', text: 'has no status; check the service pvestatd' };
  if (guest.status === 'running') return whileRunning(record, now.cluster);
  if (now.isOnDemand || HA_OFF.includes(hastate) || guest.lock === 'suspended') return undefined;
  const problem = whileDown(guest, record, now.cluster);
  return problem && (isWaiting(guest, record, now) ? SKIPPED : { ...problem, isDown: true });
}

function whileRunning(
  { restartSeconds = 0, downSeconds, run }: GuestRecord,
  { nowSeconds, bootSeconds }: Cluster,
): GuestStatus {
  // Only a backup has started it.
  if (downSeconds !== undefined || run === undefined) return SKIPPED;
  const isAfterBoot = restartSeconds < bootSeconds + SLOW_GRACE_SECONDS;
  if (isAfterBoot || nowSeconds - restartSeconds > RESTART_SHOWN_SECONDS)
    return { state: 'ok', text: 'is running' };
  const text = `stopped unexpectedly, and HA restarted it at ${timeText(restartSeconds)}`;
  return { state: 'warning', text };
}

function whileDown(guest: Guest, record: GuestRecord, cluster: Cluster): GuestStatus | undefined {
  const { task, run, startsAtBoot } = record;
  const isStopped = guest.status === 'stopped';
  if (!isStopped && task?.action === 'pause') return undefined;
  const isHa = ['started', ...HA_MOVING].includes(guest.hastate ?? '');
  const state = isHa || startsAtBoot ? 'critical' : 'warning';
  const isBeforeBoot = run !== undefined && (task?.startSeconds ?? 0) < cluster.bootSeconds;
  if (isStopped && startsAtBoot && isBeforeBoot && run.startSeconds < cluster.bootSeconds)
    return { state, text: 'did not start when the host booted' };
  if (!isHa && (!wasStarted(record) || wasStopped(record))) return undefined;
  return { state, text: downText(guest, record) };
}

function downText({ status, lock }: Guest, { task }: GuestRecord): string {
  if (task?.action === 'start' && task.error) return `failed to start: ${reasonText(task.error)}`;
  if (lock) return `is not running, and is locked (${lock})`;
  return status === 'stopped'
    ? 'has stopped unexpectedly: it crashed, or was shut down from inside'
    : `is not running: its state is ${status}`;
}

/** A start from before monitoring counts only for a guest that should always run. */
function wasStarted({ run, task, startsAtBoot, firstSeenSeconds }: GuestRecord): boolean {
  if (run !== undefined) return true;
  if (task?.action !== 'start' && task?.action !== 'reboot') return false;
  return startsAtBoot === true || task.startSeconds >= firstSeenSeconds - SLOW_GRACE_SECONDS;
}

/** Whether a task explains the end of its last run. */
function wasStopped({ task, run, backupStopSeconds = 0 }: GuestRecord): boolean {
  if (task?.action !== 'stop' || task.startSeconds <= backupStopSeconds) return false;
  if (run === undefined) return true;
  const lastSeenSeconds = run.startSeconds + run.uptimeSeconds;
  const endSeconds = task.endSeconds ?? Number.POSITIVE_INFINITY;
  return (
    task.startSeconds >= run.startSeconds && endSeconds >= lastSeenSeconds - SLOW_GRACE_SECONDS
  );
}

/** Whether it may still start by itself. A lock counts only while a task can be holding it. */
function isWaiting(
  guest: Guest,
  { downSeconds = 0, run }: GuestRecord,
  { cluster: { nowSeconds, bootSeconds }, runningTasks }: Circumstances,
): boolean {
  const isMoving = HA_MOVING.includes(guest.hastate ?? '');
  if (nowSeconds - downSeconds < (isMoving ? SLOW_GRACE_SECONDS : DOWN_GRACE_SECONDS)) return true;
  const awaitsBoot = (run?.startSeconds ?? 0) < bootSeconds - DOWN_GRACE_SECONDS;
  if (awaitsBoot && nowSeconds - bootSeconds < SLOW_GRACE_SECONDS) return true;
  return runningTasks.some(({ type, vmid }) => {
    const secondsMax = /dump|migrate/.test(type) ? COPY_SECONDS_MAX : TASK_SECONDS_MAX;
    if (nowSeconds - downSeconds > secondsMax) return false;
    if (type === 'startall') return awaitsBoot;
    if (type === 'vzdump') return guest.lock === 'backup';
    // A console stays open for as long as its user likes.
    return vmid === guest.vmid && !type.endsWith('proxy');
  });
}
