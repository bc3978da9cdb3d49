import { z } from 'zod';
import { containerName } from '@/agent/collectors/containers/engine-api';
import { DAY_MS } from '@/common/base/duration';
import { grouped } from '@/common/base/grouped';
import { isDeclared, isShortLived, lastingName } from './container-labels';
import type { KnownContainer } from './container-metrics';
import {
  addCrash,
  applyEvent,
  type ContainerRecord,
  configOf,
  containerRecord,
  type Exit,
  isCrash,
  isTemporary,
  newRecord,
  wouldRestart,
} from './container-record';
import {
  type Circumstances,
  type ContainerStatus,
  exitOf,
  exitText,
  SKIPPED,
  statusOf,
} from './container-status';
import type { EventBatch } from './event-feed';

export const engineHistory = z.object({
  /** When monitoring began. */
  sinceMs: z.number(),
  /** The time of the last event that was applied. */
  eventsMs: z.number(),
  /** By container ID. */
  records: z.record(z.string(), containerRecord),
});

export type EngineHistory = z.output<typeof engineHistory>;

/** An item of the check `docker.containers`. */
export type MonitoredContainer = {
  readonly name: string;
  readonly state: ContainerStatus['state'];
  readonly text: string;
  /** It has been down for some time, so it alerts only if the check still remembers it. */
  readonly is_forgettable: boolean;
};

interface Observation extends Omit<Circumstances, 'hasEvents'> {
  readonly containers: readonly KnownContainer[];
  readonly batch: EventBatch | undefined;
  /** The engine was not monitored before. */
  readonly isFirst: boolean;
}

type Run = Observation & Circumstances & Pick<EngineHistory, 'sinceMs'>;

/** When monitoring begins, older failures do not alert. */
export const RECENT_MS = 3_600_000;
/** The check's `attempts`. */
const CONFIRMED_RUNS = 3;
/** Enough to confirm a problem and send its notification. */
const NOTIFIED_RUNS = 5;
/** A process can exit before the engine has recorded its start. */
const START_MS = 5_000;
const RECORDS_MAX = 3_000;
const ORDER = ['critical', 'warning', 'ok', 'skipped'];

/** Updates the history in place, and returns one status for each monitored name. */
export function trackContainers(history: EngineHistory, seen: Observation): MonitoredContainer[] {
  const { records } = history;
  const now: Run = { ...seen, hasEvents: seen.batch !== undefined, sinceMs: history.sinceMs };
  const present = new Map(seen.containers.map((each) => [each.listed.Id, each]));
  const ranBefore = new Set(
    Object.values(records).flatMap(({ name, state }) => (state === 'running' ? name : [])),
  );
  for (const [id, container] of present) {
    records[id] ??= newRecord('');
    describe(records[id], container);
  }
  applyEvents(history, seen);
  const running = new Set<string>();
  for (const [id, container] of present) {
    const record = records[id] as ContainerRecord;
    record.hasRun ||= container.listed.State === 'created' && ranBefore.has(record.name);
    observe(record, container, now);
    if (record.state === 'running') running.add(record.name);
  }
  const statuses = Object.entries(records).flatMap(([id, record]) => {
    const container = present.get(id);
    const status = container
      ? assessPresent(record, container, now)
      : assessAbsent(record, running.has(record.name), now);
    record.isOk = status?.state === 'ok';
    if (container === undefined && status === undefined) delete records[id];
    return status ? { record, status } : [];
  });
  return [...grouped(statuses, ({ record }) => record.name).values()].flatMap((some) =>
    some
      .toSorted((a, b) => ORDER.indexOf(a.status.state) - ORDER.indexOf(b.status.state))
      .slice(0, 1)
      .map(({ record, status }) => itemOf(record, status)),
  );
}

function itemOf(record: ContainerRecord, status: ContainerStatus): MonitoredContainer {
  const isKnown = record.isOld === true || record.problemRuns >= NOTIFIED_RUNS;
  const { state, text, isDown = false } = status;
  return { name: record.name, state, text, is_forgettable: isDown && isKnown };
}

function describe(record: ContainerRecord, { listed, inspect }: KnownContainer): void {
  const name = containerName(listed);
  record.name = lastingName(name, listed.Labels);
  record.config = configOf(inspect?.HostConfig) ?? record.config;
  record.isDeclared = isDeclared(listed.Labels);
  record.isShortLived = isShortLived(name, listed.Labels);
}

function applyEvents(history: EngineHistory, { batch, isPodman }: Observation): void {
  const { records } = history;
  let count = Object.keys(records).length;
  for (const event of batch?.events ?? []) {
    if (records[event.id] === undefined && count++ >= RECORDS_MAX) continue;
    const record = records[event.id] ?? newRecord(event.name);
    records[event.id] = record;
    applyEvent(record, event, isPodman);
  }
  history.eventsMs = batch?.untilMs ?? history.eventsMs;
}

function observe(
  record: ContainerRecord,
  container: KnownContainer,
  { wallMs, hasEvents, isFirst }: Run,
): void {
  const { State: state } = container.listed;
  const { RestartCount: restarts = record.restarts, State } = container.inspect ?? {};
  const exit = exitOf(container);
  const unexplained = hasEvents ? 0 : (restarts ?? 0) - (record.restarts ?? restarts ?? 0);
  for (let count = 0; count < Math.min(unexplained, 2); count++)
    addCrash(record, { ...exit, atMs: wallMs });
  if (isFirst && state !== 'running' && state !== 'paused')
    record.isOld = wallMs - exit.atMs > RECENT_MS;
  dropEarlierRun(record, Date.parse(State?.StartedAt ?? ''));
  if (record.state !== state) record.stateMs = wallMs;
  Object.assign(record, { state, restarts, hasRun: record.hasRun || state === 'running' });
}

/** The event of a start is missed if the engine restarts, or the agent is stopped for long. */
function dropEarlierRun(record: ContainerRecord, startedMs: number): void {
  if (!(startedMs > (record.startedMs ?? 0))) return;
  const { exit, stoppedMs, state } = record;
  Object.assign(record, {
    startedMs,
    exit: exit && exit.atMs > startedMs - START_MS ? exit : undefined,
    stoppedMs: stoppedMs !== undefined && stoppedMs > startedMs ? stoppedMs : undefined,
    isOld: record.isOld && state === undefined,
  });
}

function assessPresent(
  record: ContainerRecord,
  container: KnownContainer,
  now: Run,
): ContainerStatus | undefined {
  const status = statusOf(record, container, now);
  if (status !== undefined && isProblem(status)) return counted(record, status, false);
  // The list alone shows neither a failed start nor Podman's health.
  if (container.inspect === undefined && record.problemRuns > 0 && !record.isOld) return SKIPPED;
  const crash = unreportedCrash(record, now.sinceMs);
  // The restart policy handles a single crash.
  const isHandled =
    status !== undefined &&
    crash !== undefined &&
    (Boolean(record.restarts) || wouldRestart(record, crash.code));
  if (crash !== undefined && !isHandled && record.problemRuns < NOTIFIED_RUNS) {
    const text = `${exitText(crash)} and was ${status === undefined ? 'stopped' : 'started again'}`;
    return counted(record, { state: 'warning', text }, true);
  }
  const isOver = !isHandled || status?.state === 'ok';
  Object.assign(record, { problemRuns: 0, isHeld: false, isSettled: isOver });
  return status;
}

function assessAbsent(
  record: ContainerRecord,
  isReplaced: boolean,
  { wallMs, isFirst, sinceMs }: Run,
): ContainerStatus | undefined {
  // Events can be ahead of the list, or behind it.
  if (!record.isRemoved && record.state !== 'absent') {
    record.state = 'absent';
    return isFirst ? undefined : SKIPPED;
  }
  record.isRemoved = true;
  const crash = unreportedCrash(record, sinceMs);
  if (crash === undefined || wallMs - crash.atMs > DAY_MS) return undefined;
  const text = `${exitText(crash)} and was ${isReplaced ? 'replaced' : 'removed'}`;
  if (!isReplaced && !record.isSuperseded)
    return counted(record, { state: 'critical', text, isDown: true }, true);
  record.isSuperseded = true;
  if (record.problemRuns >= NOTIFIED_RUNS) return undefined;
  return counted(record, { state: 'warning', text }, true);
}

/** Its last crash, unless an alert has shown it or it has recovered from it. */
function unreportedCrash(record: ContainerRecord, sinceMs: number): Exit | undefined {
  const { exit, crashes, isSettled, isHeld, isOld, problemRuns } = record;
  if (isSettled || isOld || isTemporary(record)) return undefined;
  if (!isHeld && problemRuns >= CONFIRMED_RUNS) return undefined;
  const crash = exit && isCrash(record, exit) ? exit : crashes[0];
  return crash && crash.atMs >= sinceMs ? crash : undefined;
}

function isProblem({ state }: ContainerStatus): boolean {
  return state === 'warning' || state === 'critical';
}

function counted(record: ContainerRecord, status: ContainerStatus, isHeld: boolean) {
  record.problemRuns = Math.min(record.problemRuns + 1, NOTIFIED_RUNS);
  record.isHeld = isHeld;
  return status;
}
