import { oneLine } from '@/agent/collectors/containers/engine-api';
import { DAY_MS } from '@/common/base/duration';
import { assessHealth, type Health, type HealthFailure, healthCause } from './container-health';
import { composeOf } from './container-labels';
import type { KnownContainer } from './container-metrics';
import {
  type ContainerRecord,
  type Exit,
  isCrash,
  isFailure,
  isTemporary,
  STOP_CODES,
  wouldRestart,
} from './container-record';
import { isLooping, STABLE_MS } from './restart-loop';

/** The engine's state, refined by what caused it. */
type Phase =
  | 'created'
  | 'start-failed'
  | 'running'
  | 'restarting'
  | 'paused'
  | 'stopping'
  /** By an operator. */
  | 'stopped'
  /** A job succeeded. */
  | 'finished'
  | 'crashed'
  /** It ended with the engine or the host. */
  | 'not-resumed'
  | 'dead'
  /** It is not running, which concerns nobody, or someone else. */
  | 'temporary'
  /** Events can be ahead of the list, or behind it. */
  | 'unlisted'
  | 'removed'
  | 'replaced';

/** The input of the decision table. */
export interface ContainerFacts {
  readonly phase: Phase;
  readonly health?: Health;
  readonly crashes?: 'loop' | 'recent' | 'none';
  /** It has used up the restarts of its policy. */
  readonly isExhausted?: boolean;
  /** It has had its state for the grace period. */
  readonly isOverdue?: boolean;
  /** It should run, and no other container runs in its place. */
  readonly isExpected?: boolean;
  /** The list alone shows neither a failed start nor Podman's health. */
  readonly isUninspected?: boolean;
  /** No notification has shown its last crash, and no restart policy handles it. */
  readonly hasHiddenCrash?: boolean;
  /** Its restart policy is handling a crash. */
  readonly isRecovering?: boolean;
  /** At the last run. */
  readonly hadProblem?: boolean;
  readonly wasOk?: boolean;
  /** At any run, it or the container that it replaced had a problem. */
  readonly hasFailed?: boolean;
  readonly exit?: Exit | undefined;
  readonly restarts?: number;
  /** The engine's error, or the health check's output. */
  readonly cause?: string;
}

export interface Circumstances {
  readonly wallMs: number;
  /** When monitoring began. */
  readonly sinceMs: number;
  readonly isPodman: boolean;
  readonly hasEvents: boolean;
  readonly containers: readonly KnownContainer[];
  /** By container name. */
  readonly healthFailures: ReadonlyMap<string, HealthFailure>;
}

/** How long a backup may pause a container, or a deployment may wait for its dependencies. */
export const GRACE_MS = 600_000;
/** The check's `attempts`. */
const CONFIRMED_RUNS = 3;
/** Enough to confirm a problem and send its notification. */
export const NOTIFIED_RUNS = 5;

export function factsOfPresent(
  record: ContainerRecord,
  container: KnownContainer,
  now: Circumstances,
): ContainerFacts {
  const { config, restarts = 0, problemRuns, stateMs = now.wallMs } = record;
  const phase = phaseOf(record, container, now);
  const crash = unreportedCrash(record, now.sinceMs);
  const isRecovering =
    crash !== undefined &&
    phase !== 'stopped' &&
    (restarts > 0 || wouldRestart(record, crash.code));
  const last = lastExit(record, container);
  const isCurrent = phase === 'crashed' || phase === 'not-resumed';
  return {
    phase,
    health: assessHealth(container, now.healthFailures.get(record.name), now.wallMs),
    crashes: crashesOf(record, now.wallMs),
    isExhausted:
      config?.policy === 'on-failure' && last.code !== 0 && !wouldRestart(record, last.code),
    isOverdue: now.wallMs - stateMs >= GRACE_MS,
    isExpected: isExpected(record, container, now),
    isUninspected: container.inspect === undefined,
    hasHiddenCrash: crash !== undefined && !isRecovering && problemRuns < NOTIFIED_RUNS,
    isRecovering,
    hadProblem: problemRuns > 0 && !record.isOld,
    wasOk: record.isOk === true,
    hasFailed: record.hasFailed === true,
    exit: isCurrent ? last : (crash ?? record.exit ?? record.crashes[0] ?? last),
    restarts,
    cause: phase === 'running' ? healthCause(container) : errorOf(container),
  };
}

export function factsOfAbsent(record: ContainerRecord, now: Circumstances): ContainerFacts {
  if (!record.isRemoved) return { phase: 'unlisted' };
  const exit = unreportedCrash(record, now.sinceMs);
  const isNotified = record.isSuperseded && record.problemRuns >= NOTIFIED_RUNS;
  return {
    phase: record.isSuperseded ? 'replaced' : 'removed',
    hasHiddenCrash: exit !== undefined && now.wallMs - exit.atMs <= DAY_MS && !isNotified,
    exit,
  };
}

function phaseOf(record: ContainerRecord, container: KnownContainer, now: Circumstances): Phase {
  const { State: state } = container.listed;
  if (state === 'running' || state === 'restarting') return state;
  if (isTemporary(record)) return 'temporary';
  if (state === 'paused' || state === 'dead') return state;
  if (state === 'removing' || state === 'stopping') return 'stopping';
  if (!/^$|already stopped|state improper/.test(errorOf(container))) return 'start-failed';
  if (record.stoppedMs !== undefined) return 'stopped';
  if (state === 'created' && record.startedMs === undefined) return 'created';
  const exit = lastExit(record, container);
  return record.exit ? observedEnd(record, exit) : unobservedEnd(record, exit, now);
}

function observedEnd(record: ContainerRecord, exit: Exit): Phase {
  const hasCrashed = isFailure(record, exit) || exit.isSignalled || wouldRestart(record, exit.code);
  return hasCrashed ? 'crashed' : 'finished';
}

/** No event explains it: the engine or host restarted, or the events are gone or not allowed. */
function unobservedEnd(record: ContainerRecord, exit: Exit, now: Circumstances): Phase {
  // Docker applies the policy unless an operator stopped the container.
  if (!now.isPodman && wouldRestart(record, exit.code)) return 'stopped';
  if (exit.isOom || !STOP_CODES.includes(exit.code)) return 'crashed';
  if (!record.hasRun) return isFailure(record, exit) ? 'stopped' : 'finished';
  return now.hasEvents ? 'not-resumed' : observedEnd(record, exit);
}

function crashesOf({ crashes: [last, before] }: ContainerRecord, wallMs: number) {
  if (last === undefined) return 'none';
  if (isLooping(last.atMs, before?.atMs, wallMs)) return 'loop';
  return wallMs - last.atMs < STABLE_MS ? 'recent' : 'none';
}

function isExpected(
  { hasRun = false, startedMs, stoppedMs, config }: ContainerRecord,
  { listed }: KnownContainer,
  { containers }: Circumstances,
): boolean {
  if (listed.State === 'running') return true;
  if (listed.State === 'created' && (startedMs ?? stoppedMs) === undefined)
    return hasRun || Boolean(config?.policy);
  const { project, service } = composeOf(listed.Labels);
  const isReplica = ({ listed: { State, Labels } }: KnownContainer): boolean => {
    const other = State === 'running' ? composeOf(Labels) : {};
    return other.service === service && other.project === project;
  };
  return hasRun && !(service !== undefined && containers.some(isReplica));
}

/** Its last crash, unless an alert has shown it or it has recovered from it. */
function unreportedCrash(record: ContainerRecord, sinceMs: number): Exit | undefined {
  const { exit, crashes, isSettled, isHeld, isOld, problemRuns } = record;
  if (isSettled || isOld || isTemporary(record)) return undefined;
  if (!isHeld && problemRuns >= CONFIRMED_RUNS) return undefined;
  const crash = exit && isCrash(record, exit) ? exit : crashes[0];
  return crash && !crash.isSettled && crash.atMs >= sinceMs ? crash : undefined;
}

function errorOf({ inspect }: KnownContainer): string {
  return oneLine(inspect?.State?.Error ?? '', 300);
}

function lastExit({ exit }: ContainerRecord, container: KnownContainer): Exit {
  const stated = exitOf(container);
  return exit ? { ...exit, isOom: exit.isOom || stated.isOom } : stated;
}

/** The last exit according to the container's state. */
export function exitOf({ listed, inspect }: KnownContainer): Exit {
  const { ExitCode, OOMKilled, StartedAt = '', FinishedAt = '' } = inspect?.State ?? {};
  const atMs = Math.max(0, Date.parse(FinishedAt) || 0);
  const code = ExitCode ?? Number(/\((-?\d{1,10})\)/.exec(listed.Status)?.[1] ?? 0);
  const ranMs = atMs - Date.parse(StartedAt) || 0;
  return { atMs, code, ranMs, isOom: OOMKilled === true && code !== 0 };
}
