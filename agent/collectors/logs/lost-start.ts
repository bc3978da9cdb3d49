import { stat } from 'node:fs/promises';
import { type ContainerLog, type LogEntry, logEntries } from './container-log';
import { sizeLimitOf } from './podman-log-file';

/** What the agent observed of a container before its first read. */
export interface ObservedStart {
  /** The first entry that it received. */
  readonly first: LogEntry | undefined;
  /** It has followed the log since it was empty, since the container's start event, or not at all. */
  readonly since: 'empty' | 'start' | 'never';
}

/** A container can fill a smaller log before the agent has reacted to its start event. */
const SAFE_BYTES = 1_000_000;

/** Whether the first lines of a log without a position were rotated away, or may have been. */
export async function mayHaveLostStart(
  log: ContainerLog,
  { first, since }: ObservedStart,
  signal: AbortSignal,
): Promise<boolean> {
  const safeBytes = { empty: 0, start: SAFE_BYTES, never: Number.POSITIVE_INFINITY }[since];
  const isUnproven =
    log.api.podmanVersion === undefined
      ? log.capacityBytes < safeBytes
      : await mayBeReplaced(log, signal);
  if (!isUnproven && first === undefined) return false;
  for await (const { stamp, bytes } of logEntries(log, 'tail=all', signal)) {
    if (isUnproven) return true;
    if (stamp === first?.stamp && bytes.equals(first.bytes)) return false;
  }
  return first !== undefined;
}

/** Podman creates the file before the start, and replaces it when it is full. */
async function mayBeReplaced(log: ContainerLog, signal: AbortSignal): Promise<boolean> {
  if (log.path === '' || log.startedMs === 0) return false;
  const stats = await stat(log.path).catch(() => undefined);
  if (stats?.birthtimeMs) return stats.birthtimeMs > log.startedMs + 1;
  return Number.isFinite(await sizeLimitOf(log, signal));
}
