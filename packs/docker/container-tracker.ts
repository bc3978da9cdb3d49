import { z } from 'zod';
import { containerName } from '@/agent/collectors/containers/engine-api';
import { grouped } from '@/common/base/grouped';
import {
  type Circumstances,
  type ContainerFacts,
  exitOf,
  factsOfAbsent,
  factsOfPresent,
  GRACE_MS,
  NOTIFIED_RUNS,
} from './container-facts';
import {
  afterResult,
  type HealthFailure,
  type HealthResult,
  healthFailure,
  healthStatus,
} from './container-health';
import { isDeclared, isShortLived, lastingName } from './container-labels';
import type { KnownContainer } from './container-metrics';
import {
  addCrash,
  applyEvent,
  type ContainerRecord,
  configOf,
  containerRecord,
  newRecord,
} from './container-record';
import { type ContainerStatus, statusOf } from './container-status';
import type { EventBatch } from './event-feed';
import { verifyExit } from './podman-stops';
import { LOOP_MS } from './restart-loop';

export const engineHistory = z.object({
  /** When monitoring began. */
  sinceMs: z.number(),
  /** The time of the last event that was applied. */
  eventsMs: z.number(),
  /** By container ID. */
  records: z.record(z.string(), containerRecord),
  /** By container name. */
  healthFailures: z.record(z.string(), healthFailure).optional(),
});

export type EngineHistory = z.output<typeof engineHistory>;

/** An item of the check `docker.containers`. */
export type MonitoredContainer = {
  readonly name: string;
  readonly state: ContainerStatus['state'];
  readonly text: string;
  readonly reason_code?: 'oom';
  /** It has been down for some time, so it alerts only if the check still remembers it. */
  readonly is_forgettable: boolean;
};

interface Observation extends Pick<Circumstances, 'wallMs' | 'isPodman' | 'containers'> {
  readonly batch: EventBatch | undefined;
  /** The engine was not monitored before. */
  readonly isFirst: boolean;
}

type Run = Observation & Circumstances & { readonly healthFailures: Map<string, HealthFailure> };

/** When monitoring begins, older failures do not alert. */
export const RECENT_MS = 3_600_000;
/** A process can exit before the engine has recorded its start. */
const START_MS = 5_000;
const RECORDS_MAX = 3_000;
const ORDER = ['critical', 'warning', 'ok', 'skipped'];

/** Updates the history in place, and returns one status for each monitored name. */
export function trackContainers(history: EngineHistory, seen: Observation): MonitoredContainer[] {
  const { records } = history;
  const now: Run = {
    ...seen,
    hasEvents: seen.batch !== undefined,
    sinceMs: history.sinceMs,
    healthFailures: new Map(Object.entries(history.healthFailures ?? {})),
  };
  updateRecords(history, now);
  const present = new Map<string, ContainerFacts>();
  const working = new Set<string>();
  for (const container of now.containers) {
    const record = records[container.listed.Id] as ContainerRecord;
    let facts = factsOfPresent(record, container, now);
    if (facts.phase === 'stopped' && hasSuccessor(container, history, now)) {
      record.hasRun = false;
      facts = { ...facts, isExpected: false };
    }
    present.set(container.listed.Id, facts);
    if (facts.phase === 'running' || facts.phase === 'finished') working.add(record.name);
  }
  const statuses = Object.entries(records).flatMap(([id, record]) => {
    if (!present.has(id)) observeAbsent(record, working.has(record.name), now);
    const facts = present.get(id) ?? factsOfAbsent(record, now);
    const status = statusOf(facts);
    remember(record, status, facts);
    if (!present.has(id) && status === undefined) delete records[id];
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
  return {
    name: record.name,
    state,
    text,
    is_forgettable: isDown && isKnown,
    ...(status.isOom && { reason_code: 'oom' }),
  };
}

function updateRecords(history: EngineHistory, now: Run): void {
  const { records } = history;
  const namesOf = (isWanted: (record: ContainerRecord) => boolean): Set<string> =>
    new Set(Object.values(records).flatMap((record) => (isWanted(record) ? record.name : [])));
  const ranBefore = namesOf(({ state }) => state === 'running');
  const failedBefore = namesOf(({ problemRuns }) => problemRuns > 0);
  const present = now.containers.map((container) => {
    const record = records[container.listed.Id] ?? newRecord('');
    records[container.listed.Id] = record;
    describe(record, container);
    return { record, container };
  });
  applyEvents(history, now);
  // Events are newer than the inspections.
  const changed = new Set(now.batch?.events.map(({ id }) => id));
  for (const { record, container } of present) {
    record.hasRun ||= container.listed.State === 'created' && ranBefore.has(record.name);
    record.hasFailed ||= failedBefore.has(record.name);
    observe(record, container, now);
    if (record.state !== 'running' || !container.inspect || changed.has(container.listed.Id))
      continue;
    const { name, startedMs = 0 } = record;
    noteHealth(name, { status: healthStatus(container), atMs: now.wallMs, startedMs }, now);
  }
  const names = namesOf(() => true);
  history.healthFailures = Object.fromEntries(
    [...now.healthFailures]
      .filter(([name, { atMs }]) => names.has(name) || now.wallMs - atMs < LOOP_MS)
      .slice(0, RECORDS_MAX),
  );
}

function noteHealth(name: string, result: HealthResult, { healthFailures }: Run): void {
  const failure = afterResult(healthFailures.get(name), result);
  if (failure === undefined) healthFailures.delete(name);
  else healthFailures.set(name, failure);
}

function describe(record: ContainerRecord, { listed, inspect }: KnownContainer): void {
  const name = containerName(listed);
  record.name = lastingName(name, listed.Labels);
  record.config = configOf(inspect?.HostConfig) ?? record.config;
  record.isDeclared = isDeclared(listed.Labels);
  record.isShortLived = isShortLived(name, listed.Labels);
}

function applyEvents(history: EngineHistory, now: Run): void {
  const { batch, isPodman } = now;
  const { records } = history;
  let count = Object.keys(records).length;
  for (const event of batch?.events ?? []) {
    if (records[event.id] === undefined && count++ >= RECORDS_MAX) continue;
    const record = records[event.id] ?? newRecord(event.name);
    records[event.id] = record;
    applyEvent(record, event, isPodman);
    const { name, startedMs = 0, signalMs, stoppedMs } = record;
    // A health check may fail during a shutdown.
    if (event.health && (signalMs ?? stoppedMs) === undefined)
      noteHealth(name, { status: event.health, atMs: event.atMs, startedMs }, now);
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
  verifyExit(record, container);
  if (record.state !== state) record.stateMs = wallMs;
  if (state === 'running') record.runningMs = record.stateMs;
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

/** Without an event, a container counts as removed once two lists have lacked it. */
function observeAbsent(record: ContainerRecord, isReplaced: boolean, { isFirst }: Run): void {
  record.isRemoved ||= isFirst || record.state === 'absent';
  record.isSuperseded ||= record.isRemoved && isReplaced;
  record.state = 'absent';
}

/** Deployment tools such as Kamal start another tag, and keep the previous version stopped. */
function hasSuccessor({ listed }: KnownContainer, { records }: EngineHistory, now: Run): boolean {
  const { hasRun, isDeclared, problemRuns, runningMs = 0, stateMs = 0 } = records[listed.Id] ?? {};
  const isReported = Boolean(problemRuns) && now.wallMs - stateMs >= GRACE_MS;
  if (!hasRun || isDeclared || isReported) return false;
  const repositoryOf = (image: string): string => image.replace(/(?<!^sha256)[:@][^/]*$/, '');
  return now.containers.some(
    ({ listed: { Id, State, Image } }) =>
      State === 'running' &&
      Image !== listed.Image &&
      repositoryOf(Image) === repositoryOf(listed.Image) &&
      !records[Id]?.isDeclared &&
      (records[Id]?.runningMs ?? 0) > Math.max(runningMs, stateMs - GRACE_MS),
  );
}

function remember(
  record: ContainerRecord,
  status: ContainerStatus | undefined,
  { isRecovering }: ContainerFacts,
): void {
  record.isOk = status?.state === 'ok';
  if (status?.isPostponed) return;
  const isProblem = status?.state === 'warning' || status?.state === 'critical';
  record.problemRuns = isProblem ? Math.min(record.problemRuns + 1, NOTIFIED_RUNS) : 0;
  record.isHeld = status?.isHeld === true;
  // An exit that is newer than the list is assessed at the next run.
  if (!isProblem && !record.exit?.isUnverified)
    record.isSettled = !isRecovering || status?.state !== 'skipped';
}
