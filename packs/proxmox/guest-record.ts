import { z } from 'zod';
import type { Cluster, Guest } from './cluster';
import type { Task } from './tasks';

const action = z.enum(['start', 'reboot', 'stop', 'pause']);

/** What is known about a guest since it arrived on this node. Times are epoch seconds. */
export const guestRecord = z.object({
  firstSeenSeconds: z.number(),
  /** Its latest run that was observed. */
  run: z.object({ startSeconds: z.number(), uptimeSeconds: z.number() }).optional(),
  /** Set while it is not running. */
  downSeconds: z.number().optional(),
  /** How many runs have reported it as down, up to a limit. */
  failedRuns: z.number().optional(),
  /** When a backup last locked it while it ran. A stop task until then was the backup's. */
  backupStopSeconds: z.number().optional(),
  /** When it was last seen with a backup lock, while not known to be running. */
  backupSeconds: z.number().optional(),
  /** When HA started it again although nobody had stopped it. */
  restartSeconds: z.number().optional(),
  /** Whether it starts at boot. Read only while it is not running. */
  startsAtBoot: z.boolean().optional(),
  /** When `startsAtBoot` was read. */
  configSeconds: z.number().optional(),
  /** Its latest task that changes the power state. */
  task: z
    .object({
      action,
      startSeconds: z.number(),
      /** Absent while it runs. */
      endSeconds: z.number().optional(),
      error: z.string().optional(),
    })
    .optional(),
});

export type GuestRecord = z.output<typeof guestRecord>;

/** A failed shutdown counts, because the guest often complies after the task's timeout. */
const STOP = /^(?:qm|vz)(?:stop|shutdown)$/;
/** These leave the guest stopped, if they succeed. */
const LEAVES_STOPPED = /^(?:qmsuspend|qmigrate|vzmigrate|(?:qm|vz)(?:rollback|restore|destroy))$/;
/** Covers the delay of pvestatd, which reports the uptime. */
const START_TOLERANCE_SECONDS = 30;

function actionOf({ type, hasSucceeded }: Task): z.output<typeof action> | undefined {
  if (/^(?:qm|vz)start$/.test(type)) return 'start';
  if (/^(?:qm|vz)(?:reboot|resume)$/.test(type)) return 'reboot';
  if (STOP.test(type) || (hasSucceeded && LEAVES_STOPPED.test(type))) return 'stop';
  return hasSucceeded && /^(?:qmpause|vzsuspend)$/.test(type) ? 'pause' : undefined;
}

/** Applies a task of this guest. Tasks arrive oldest first, and may be repeated. */
export function withTask(record: GuestRecord, task: Task, guest: Guest): GuestRecord {
  const next = actionOf(task);
  const { startSeconds, isRunning, hasSucceeded } = task;
  if (next === undefined || startSeconds < (record.task?.startSeconds ?? 0)) return record;
  // Starting a running guest fails, and changes nothing.
  if (/already running/.test(task.status)) return record;
  const isRestart = next === 'start' && guest.hastate === 'started' && endedUnasked(record, task);
  return {
    ...record,
    ...(isRestart && { restartSeconds: startSeconds }),
    task: {
      action: next,
      startSeconds,
      ...(!isRunning && { endSeconds: task.endSeconds }),
      ...(!isRunning && !hasSucceeded && { error: task.status }),
    },
  };
}

function endedUnasked({ run, task: previous }: GuestRecord, start: Task): boolean {
  if (run === undefined || start.startSeconds <= run.startSeconds + START_TOLERANCE_SECONDS)
    return false;
  if (previous === undefined) return true;
  return previous.action === 'start' && previous.startSeconds < start.startSeconds;
}

export function withStatus(
  record: GuestRecord,
  guest: Guest,
  { nowSeconds }: Cluster,
): GuestRecord {
  if (guest.status === 'unknown') return record;
  const isUp = record.run !== undefined && record.downSeconds === undefined;
  const locked = isUp ? { backupStopSeconds: nowSeconds } : { backupSeconds: nowSeconds };
  const known = guest.lock === 'backup' ? { ...record, ...locked } : record;
  if (guest.status === 'running') return afterRunning(known, guest, nowSeconds);
  return { ...known, downSeconds: record.downSeconds ?? nowSeconds };
}

function afterRunning(record: GuestRecord, guest: Guest, nowSeconds: number): GuestRecord {
  const { run, backupSeconds = 0 } = record;
  // The backup of a stopped VM starts a QEMU process, and the status outlasts the lock.
  if (Math.abs(nowSeconds - backupSeconds) < 2 * START_TOLERANCE_SECONDS) return record;
  const uptimeSeconds = guest.uptime ?? 0;
  const isSameRun = run !== undefined && !hasChanged(record, guest);
  const startSeconds = isSameRun ? run.startSeconds : nowSeconds - uptimeSeconds;
  const { firstSeenSeconds, task, restartSeconds, backupStopSeconds } = record;
  const lasting = { firstSeenSeconds, task, restartSeconds, backupStopSeconds };
  return { ...lasting, run: { startSeconds, uptimeSeconds } };
}

/** Whether it has started, stopped or restarted since the record was updated. */
export function hasChanged({ run, downSeconds }: GuestRecord, { status, uptime }: Guest): boolean {
  if (status === 'unknown') return false;
  if (status !== 'running') return downSeconds === undefined;
  return downSeconds !== undefined || (uptime ?? 0) < (run?.uptimeSeconds ?? 0);
}
