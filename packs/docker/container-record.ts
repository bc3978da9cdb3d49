import { z } from 'zod';
import type { HostConfig } from '@/agent/collectors/containers/engine-api';
import type { ContainerEvent } from './event-feed';

const flag = z.boolean().optional();
const time = z.number().optional();

const exit = z.object({
  atMs: z.number(),
  code: z.number(),
  ranMs: z.number(),
  isOom: flag,
  /** It followed a signal that was sent through the engine. */
  isSignalled: flag,
  /** It followed this reload signal, which may also be its stop signal. */
  reloadSignal: z.number().optional(),
  /** Podman has not yet been asked whether it was a stop. */
  isUnverified: flag,
  /** It needs no further notification. */
  isSettled: flag,
  /** Podman tried to restart it. */
  isRetried: flag,
  /** When Podman first cleaned up after it. */
  cleanupMs: time,
  /** Podman cleaned up again seconds later: after a stop on a busy host, or for a removal. */
  isCleanedLate: flag,
});

export const containerRecord = z.object({
  name: z.string(),
  /** Absent if it was removed before it could be inspected. */
  config: z
    .object({ policy: z.string(), retries: z.number(), hasPorts: z.boolean(), isDisposable: flag })
    .optional(),
  isDeclared: flag,
  isShortLived: flag,
  /** It runs in a terminal, where its user sees it end. */
  isAttached: flag,
  /** The state at the last run, and since when it has had it. */
  state: z.string().optional(),
  stateMs: time,
  restarts: z.number().optional(),
  /** For a service on Podman, its health at the last inspection. */
  serviceHealth: z.string().optional(),
  /** It was seen running, or it replaced a container that was. Cleared once it has a successor. */
  hasRun: flag,
  /** When it was last seen to begin running. */
  runningMs: time,
  /** It has had a problem, or replaced a container with one. */
  hasFailed: flag,
  /** It had failed long before monitoring began. */
  isOld: flag,
  isRemoved: flag,
  /** Since its removal, another container has run under its name. */
  isSuperseded: flag,
  /** When an operator stopped it, if it has not started since. */
  stoppedMs: time,
  startedMs: time,
  signalMs: time,
  reload: z.object({ atMs: z.number(), signal: z.number() }).optional(),
  isOom: flag,
  /** The end of its last start, unless that was a requested stop. */
  exit: exit.optional(),
  /** The last earlier failures, newest first. */
  crashes: z.array(exit),
  /** Its last status was OK. */
  isOk: flag,
  /** Consecutive runs with a problem. */
  problemRuns: z.number(),
  /** A crash is shown until it has been notified, although the container was removed or started. */
  isHeld: flag,
  /** Its last crash needs no further notification. */
  isSettled: flag,
});

/** What is known about one container, across runs and restarts of the agent. */
export type ContainerRecord = z.output<typeof containerRecord>;
export type Exit = z.output<typeof exit>;

/** Exit codes after SIGINT, SIGKILL and SIGTERM, or after a clean shutdown. */
export const STOP_CODES: readonly number[] = [0, 130, 137, 143];
/** Exit codes after SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE and SIGSEGV, which no stop sends. */
export const FAULT_CODES: readonly number[] = [132, 133, 134, 135, 136, 139];
/** SIGHUP, SIGUSR1 and SIGUSR2 request a reload, unless a stop follows. */
const RELOAD_SIGNALS = ['1', '10', '12'];
const SIGNAL_MS = 600_000;
/** From an exit to the last event of the stop that caused it. */
export const STOP_MS = 10_000;
/** From an exit to the forced removal that caused it. */
const REMOVAL_MS = 3_000;
const LONG_RUN_MS = 3_600_000;
const SHORT_RUN_MS = 10_000;

export function newRecord(name: string): ContainerRecord {
  return { name, crashes: [], problemRuns: 0 };
}

export function configOf(config: HostConfig): ContainerRecord['config'] {
  if (!config) return undefined;
  const { Name = '', MaximumRetryCount = 0 } = config.RestartPolicy ?? {};
  const isBuildStep = Name === '' && config.LogConfig?.Type === 'none';
  return {
    policy: ['always', 'unless-stopped', 'on-failure'].includes(Name) ? Name : '',
    retries: MaximumRetryCount,
    hasPorts: config.PublishAllPorts === true || Object.keys(config.PortBindings ?? {}).length > 0,
    isDisposable: config.AutoRemove === true || isBuildStep,
  };
}

/** Whether its end concerns nobody, or someone else. */
export function isTemporary(record: ContainerRecord): boolean {
  const { config, isDeclared, isShortLived, isAttached, exit } = record;
  if (isShortLived) return true;
  if (isDeclared) return false;
  if (config === undefined) return record.isRemoved === true;
  const isCommand = isAttached && config.policy === '' && (exit?.ranMs ?? 0) < LONG_RUN_MS;
  return config.isDisposable === true || isCommand === true;
}

/** Code 0 is a failure only for a service, as opposed to a job. */
export function isFailure({ config }: ContainerRecord, { code, ranMs, isOom }: Exit): boolean {
  if (code !== 0 || isOom || config?.hasPorts) return true;
  const repeats = config?.policy === 'always' || config?.policy === 'unless-stopped';
  return repeats ? ranMs < SHORT_RUN_MS : ranMs >= LONG_RUN_MS;
}

/** A failure that no operator caused. */
export function isCrash(record: ContainerRecord, exit: Exit): boolean {
  const isSlowStop = exit.isCleanedLate && !record.isRemoved && !FAULT_CODES.includes(exit.code);
  const mayBeStop = exit.isUnverified && !exit.isRetried && STOP_CODES.includes(exit.code);
  return !exit.isSignalled && !isSlowStop && !mayBeStop && isFailure(record, exit);
}

export function wouldRestart({ config, restarts = 0 }: ContainerRecord, code: number): boolean {
  if (config?.policy !== 'on-failure') return Boolean(config?.policy);
  return code !== 0 && (config.retries === 0 || restarts < config.retries);
}

export function applyEvent(
  record: ContainerRecord,
  event: ContainerEvent,
  isPodman: boolean,
): void {
  record.config ??= configOf(event.config);
  record.isDeclared ||= event.isDeclared;
  record.isShortLived ||= event.isShortLived;
  HANDLERS.get(event.action)?.(record, event, isPodman);
}

type Handler = (record: ContainerRecord, event: ContainerEvent, isPodman: boolean) => void;

const HANDLERS = new Map<string, Handler>([
  ['attach', attached],
  ['oom', (record) => Object.assign(record, { isOom: true })],
  ['restart', restarted],
  ['start', started],
  ['kill', signalled],
  ['die', died],
  ['died', died],
  ['stop', stopped],
  ['cleanup', cleanedUp],
  ['destroy', removed],
  ['remove', removed],
]);

export function addCrash(record: ContainerRecord, crash: Exit): void {
  record.crashes = [crash, ...record.crashes].slice(0, 2);
}

function started(record: ContainerRecord, { atMs }: ContainerEvent): void {
  const { exit } = record;
  if (exit !== undefined && isCrash(record, exit)) addCrash(record, exit);
  const cleared = { exit: undefined, signalMs: undefined, stoppedMs: undefined, isOom: false };
  Object.assign(record, cleared, { startedMs: atMs, isOld: false, reload: undefined });
}

/** A later `docker attach` does not make it a foreground command. */
function attached(record: ContainerRecord, { atMs }: ContainerEvent): void {
  record.isAttached ||= atMs - (record.startedMs ?? atMs) < 200;
}

/** Podman logs this after an exit for its policy, and before the exit for an operator. */
function restarted(record: ContainerRecord, { atMs }: ContainerEvent, isPodman: boolean): void {
  if (record.exit !== undefined) record.exit.isRetried = true;
  else if (isPodman) record.stoppedMs = atMs;
}

function signalled(record: ContainerRecord, { atMs, signal }: ContainerEvent): void {
  if (RELOAD_SIGNALS.includes(signal)) record.reload = { atMs, signal: Number(signal) };
  else record.signalMs = atMs;
}

function died(record: ContainerRecord, { atMs, exitCode: code, mayBeStop }: ContainerEvent): void {
  const { startedMs = atMs, signalMs = Number.NEGATIVE_INFINITY, reload } = record;
  if (record.stoppedMs !== undefined) return;
  const isSignalled = atMs - signalMs < SIGNAL_MS;
  // The kernel may have killed only a child, long ago.
  const isOom = record.isOom === true && code !== 0;
  record.exit = { atMs, code, ranMs: atMs - startedMs, isOom, isSignalled };
  if (reload && atMs - reload.atMs < SIGNAL_MS) record.exit.reloadSignal = reload.signal;
  if (mayBeStop) record.exit.isUnverified = true;
  if (!isSignalled) settleEarlier(record, record.exit);
}

function settleEarlier(record: ContainerRecord, exit: Exit): void {
  if (isFailure(record, exit)) {
    // If this exit turns out to be a stop, they must not be reported in its place.
    for (const crash of record.crashes) crash.isSettled ||= record.isSettled;
    record.isSettled = false;
  } else if (record.config?.policy === 'on-failure') record.crashes = [];
}

/** Docker signals before it stops, so an exit without a signal was a crash before this stop. */
function stopped(record: ContainerRecord, { atMs }: ContainerEvent, isPodman: boolean): void {
  record.stoppedMs = atMs;
  const { exit } = record;
  const mayBeOwn = isPodman || exit?.reloadSignal !== undefined;
  const isOwn = mayBeOwn && exit !== undefined && !exit.isRetried && atMs - exit.atMs < STOP_MS;
  if (exit?.isSignalled || isOwn) record.exit = undefined;
}

/**
 * Podman 4.3 logs no stop. It shows as a cleanup where the policy calls for a restart, or as a
 * second cleanup, by the stopping command, right after the exit.
 */
function cleanedUp(record: ContainerRecord, event: ContainerEvent): void {
  const { exit } = record;
  if (exit === undefined || exit.isRetried) return;
  const windowMs = STOP_CODES.includes(exit.code) && !exit.isOom ? STOP_MS : 300;
  const gapMs = event.atMs - (exit.cleanupMs ?? Number.NEGATIVE_INFINITY);
  exit.cleanupMs ??= event.atMs;
  // Whether limited restarts were used up is not known at this point.
  const isDue = !exit.isSignalled && !record.config?.retries && wouldRestart(record, exit.code);
  if (gapMs < windowMs || isDue) stopped(record, event, true);
  else if (gapMs < STOP_MS && !exit.isOom) {
    exit.isCleanedLate = true;
    record.stoppedMs = event.atMs;
  }
}

function removed(record: ContainerRecord, { atMs }: ContainerEvent, isPodman: boolean): void {
  const { exit } = record;
  // An updater such as Watchtower sends the stop signal itself.
  const isGraceful = exit?.reloadSignal && [0, 128 + exit.reloadSignal].includes(exit.code);
  if (exit?.isSignalled || isGraceful || (isPodman && isForcedRemoval(record, atMs)))
    record.exit = undefined;
  record.isRemoved = true;
}

/**
 * `podman rm -f` usually removes without a cleanup, but so does `--rm` after a crash. Sometimes the
 * exit's own cleanup comes first.
 */
function isForcedRemoval({ exit, config }: ContainerRecord, atMs: number): boolean {
  if (exit === undefined) return false;
  const isStopCode = STOP_CODES.includes(exit.code);
  if (exit.cleanupMs === undefined) return isStopCode || config?.isDisposable === false;
  return isStopCode && !exit.isOom && !exit.isRetried && atMs - exit.atMs < REMOVAL_MS;
}
