import { type ContainerInspect, oneLine } from '@/agent/collectors/containers/engine-api';
import { composeOf, isDeclared } from './container-labels';
import type { KnownContainer } from './container-metrics';
import {
  type ContainerRecord,
  type Exit,
  isFailure,
  isTemporary,
  STOP_CODES,
  wouldRestart,
} from './container-record';

/** The assessment of one container. Without one, it is not monitored. */
export interface ContainerStatus {
  readonly state: 'ok' | 'warning' | 'critical' | 'skipped';
  /** Follows the container's name. */
  readonly text: string;
  /** It is not running, so an operator can forget it. */
  readonly isDown?: boolean;
}

export interface Circumstances {
  readonly wallMs: number;
  readonly isPodman: boolean;
  readonly hasEvents: boolean;
  readonly containers: readonly KnownContainer[];
}

/** How long a backup may pause a container, or a deployment may wait for its dependencies. */
const GRACE_MS = 600_000;
/** Crashes that are closer than this are a loop. */
const LOOP_MS = 600_000;
/** A container that runs this long after a crash has recovered. */
const STABLE_MS = 45_000;
const SIGNALS: Readonly<Record<number, string>> = {
  134: 'SIGABRT',
  137: 'SIGKILL',
  139: 'SIGSEGV',
  143: 'SIGTERM',
};

export const SKIPPED: ContainerStatus = { state: 'skipped', text: 'cannot be assessed now' };

export function exitText({ code, isOom }: Pick<Exit, 'code' | 'isOom'>): string {
  if (isOom) return `was OOM-killed (exit code ${code})`;
  return `exited with code ${code}${SIGNALS[code] ? ` (${SIGNALS[code]})` : ''}`;
}

export function statusOf(
  record: ContainerRecord,
  container: KnownContainer,
  now: Circumstances,
): ContainerStatus | undefined {
  const { State: state } = container.listed;
  if (state === 'running') return whileRunning(record, container, now.wallMs);
  if (state === 'restarting')
    return loopStatus(record.exit ?? record.crashes[0] ?? exitOf(container));
  if (isTemporary(record)) return undefined;
  if (state === 'paused') return whilePaused(record, now.wallMs);
  if (state === 'removing' || state === 'stopping') return SKIPPED;
  return whileDown(record, container, now);
}

function whileRunning(
  { crashes: [last, before] }: ContainerRecord,
  { health, inspect }: KnownContainer,
  wallMs: number,
): ContainerStatus {
  if (last !== undefined) {
    const gapMs = before === undefined ? LOOP_MS : last.atMs - before.atMs;
    const isLoop = gapMs < LOOP_MS;
    const stableMs = isLoop ? Math.min(LOOP_MS, Math.max(STABLE_MS, 2 * gapMs)) : STABLE_MS;
    if (wallMs - last.atMs < stableMs) return isLoop ? loopStatus(last) : SKIPPED;
  }
  if (health === 'unhealthy') return unhealthyStatus(inspect);
  return health === 'starting' ? SKIPPED : { state: 'ok', text: 'is running' };
}

function unhealthyStatus(inspect: ContainerInspect | undefined): ContainerStatus {
  const { FailingStreak, Log } = inspect?.State?.Health ?? inspect?.State?.Healthcheck ?? {};
  const { Output = '', ExitCode } = Log?.at(-1) ?? {};
  // After a pause, Docker reports a container as unhealthy until its next health check.
  if (FailingStreak === 0 && !ExitCode) return SKIPPED;
  const cause = oneLine(Output) || (ExitCode && `its health check exited with code ${ExitCode}`);
  return { state: 'critical', text: cause ? `is unhealthy: ${cause}` : 'is unhealthy' };
}

function loopStatus(last: Exit): ContainerStatus {
  return { state: 'warning', text: `is in a restart loop; it last ${exitText(last)}` };
}

function afterGrace(record: ContainerRecord, wallMs: number, text: string): ContainerStatus {
  const isOver = wallMs - (record.stateMs ?? wallMs) >= GRACE_MS;
  return isOver ? { state: 'warning', text, isDown: true } : SKIPPED;
}

/** A pause ends no problem. */
function whilePaused(record: ContainerRecord, wallMs: number): ContainerStatus {
  const status = afterGrace(record, wallMs, 'has been paused for over 10 minutes');
  return status === SKIPPED && record.isOk ? { state: 'ok', text: 'is paused' } : status;
}

function whileDown(
  record: ContainerRecord,
  container: KnownContainer,
  now: Circumstances,
): ContainerStatus | undefined {
  const { listed, inspect } = container;
  const down = (text: string): ContainerStatus => ({ state: 'critical', text, isDown: true });
  const error = oneLine(inspect?.State?.Error ?? '', 300);
  if (listed.State === 'dead') return down(`is dead${error && `: ${error}`}`);
  if (error !== '' && !/already stopped|state improper/.test(error))
    return down(`failed to start: ${error}`);
  if (record.stoppedMs !== undefined) return whileStopped(record, container, now);
  if (listed.State === 'created' && record.startedMs === undefined)
    return whileUnstarted(record, now.wallMs);
  if (isStopWithoutEvent(record, container, now)) return whileStopped(record, container, now);
  const text = record.exit
    ? observedEnd(record, { ...record.exit, isOom: record.exit.isOom || exitOf(container).isOom })
    : unobservedEnd(record, exitOf(container), now);
  return text === undefined ? undefined : down(text);
}

/** Docker applies the policy unless an operator stopped the container. */
function isStopWithoutEvent(
  record: ContainerRecord,
  container: KnownContainer,
  { isPodman }: Circumstances,
): boolean {
  return !record.exit && !isPodman && wouldRestart(record, exitOf(container).code);
}

/**
 * A service that was left stopped is as unavailable as one that crashed. Deployment tools such as
 * Kamal keep the previous version stopped, beside a running one.
 */
function whileStopped(
  record: ContainerRecord,
  container: KnownContainer,
  { containers, wallMs }: Circumstances,
): ContainerStatus | undefined {
  const isSucceeded = containers.some(
    (other) => other.listed.State === 'running' && isSameService(other, container),
  );
  if (!record.hasRun || isSucceeded) return undefined;
  const status = afterGrace(record, wallMs, 'was stopped over 10 minutes ago');
  return status === SKIPPED ? undefined : status;
}

/** Outside a Compose project, another tag of the same image counts. */
function isSameService(
  { listed: one }: KnownContainer,
  { listed: other }: KnownContainer,
): boolean {
  const identityOf = ({ Labels, Image }: typeof one): string => {
    const { project, service } = composeOf(Labels);
    return service ? `${project}/${service}` : Image.replace(/:[^/]*$/, '');
  };
  return (
    identityOf(one) === identityOf(other) && (one.Image !== other.Image || isDeclared(one.Labels))
  );
}

function whileUnstarted(record: ContainerRecord, wallMs: number): ContainerStatus | undefined {
  if (!record.hasRun && !record.config?.policy) return undefined;
  return afterGrace(record, wallMs, 'was created over 10 minutes ago, but never started');
}

function observedEnd(record: ContainerRecord, exit: Exit): string | undefined {
  const { config, restarts = 0 } = record;
  if (!isFailure(record, exit) && !exit.isSignalled && !wouldRestart(record, exit.code))
    return undefined;
  const isExhausted = config?.policy === 'on-failure' && restarts >= (config.retries || Infinity);
  const count = `${restarts} restart${restarts === 1 ? '' : 's'}`;
  return `${exitText(exit)}${isExhausted ? ` and has used up its ${count}` : ''}`;
}

/** No event explains it: the engine or host restarted, or the events are gone or not allowed. */
function unobservedEnd(
  record: ContainerRecord,
  exit: Exit,
  now: Circumstances,
): string | undefined {
  const wasSeen = record.hasRun === true;
  if (wasSeen && now.hasEvents && !exit.isOom && STOP_CODES.includes(exit.code))
    return `${exitText(exit)} and did not start again`;
  const isStop = !wasSeen && !exit.isOom && STOP_CODES.includes(exit.code);
  return isStop ? undefined : observedEnd(record, exit);
}

/** The last exit according to the container's state. */
export function exitOf({ listed, inspect }: KnownContainer): Exit {
  const { ExitCode, OOMKilled, StartedAt = '', FinishedAt = '' } = inspect?.State ?? {};
  const atMs = Math.max(0, Date.parse(FinishedAt) || 0);
  const code = ExitCode ?? Number(/\((-?\d{1,10})\)/.exec(listed.Status)?.[1] ?? 0);
  const ranMs = atMs - Date.parse(StartedAt) || 0;
  return { atMs, code, ranMs, isOom: OOMKilled === true && code !== 0 };
}
