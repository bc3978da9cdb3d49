import type { Host } from '@/agent/collectors/host';
import { parseProcessStat } from './process-stat';

export const TICK_MS = 10;
/** The start time and the uptime are both rounded to a tick. */
const ROUNDING_MS = 2 * TICK_MS;
const CLOCK_STEP_MS_MIN = 5_000;

export function startTicksOf(host: Host, pid: string): number | undefined {
  return parseProcessStat(host.tryText(`/proc/${pid}/stat`) ?? '')?.startTicks;
}

/**
 * Returns a test for whether a file's ctime is later than the start of a process.
 * A clock step shifts the computed start time, but no ctime. The ctime of `/proc/PID` is the time
 * of its first lookup, so it preserves the clock from before the step.
 * @throws {Error} if the start time is unreadable
 */
export function afterStartOf(host: Host, pid: string): (changedMs: number) => boolean {
  const computedMs = bootMs(host) + Number(startTicksOf(host, pid)) * TICK_MS;
  if (Number.isNaN(computedMs)) throw new Error(`Cannot read the start time of process ${pid}`);
  const recordedMs = host.changedMs?.(`/proc/${pid}`) ?? computedMs;
  const wasSetBack = recordedMs - computedMs > CLOCK_STEP_MS_MIN;
  return (changedMs) =>
    changedMs > host.wallMs() + ROUNDING_MS
      ? wasSetBack && changedMs > recordedMs
      : changedMs > Math.min(computedMs, recordedMs) + ROUNDING_MS;
}

/** `btime` has only whole seconds, but stays correct where LXC shortens the uptime. */
export function bootMs(host: Host): number {
  const uptimeMs = Number.parseFloat(host.readText('/proc/uptime')) * 1_000;
  const preciseMs = host.wallMs() - uptimeMs;
  const seconds = Number(/^btime (\d+)$/m.exec(host.tryText('/proc/stat') ?? '')?.[1] ?? Infinity);
  return Math.min(preciseMs, (seconds + 1) * 1_000);
}
