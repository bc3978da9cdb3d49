import { DEFAULT_GROUP_WAIT_MS } from '@/common/alerting/alert-route';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import type { Clock } from '@/common/base/clock';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import type { HeartbeatMonitor } from '@/common/monitoring/monitor';
import { monitorLabel } from '@/common/monitoring/monitor-label';
import {
  failureResult,
  type Heartbeat,
  heartbeatDueMs,
  heartbeatResult,
  plainResult,
  roleResult,
  withRunningJob,
} from '@/common/monitoring/monitor-state';
import type { MonitorResult } from '@/common/monitoring/monitor-view';
import { durationMs } from '@/common/monitoring/probe-fields';
import { listRoutes } from '@/server/alerting/route-store';
import type { Database, Sql } from '@/server/db/database';
import { createRoleStore } from '@/server/monitoring/roles/role-store';
import type { Bus } from '@/server/platform/live/bus';
import type { DeployedMonitor } from './deployed-monitors';
import { monitorSubject } from './monitor-problems';
import type { MonitorRecorder } from './monitor-recorder';
import {
  findHeartbeats,
  findReportedFailures,
  findStarts,
  markFailureRecorded,
  type ReportedFailure,
  ROLE_PREFIX,
  releaseFailure,
} from './monitor-store';

/** An unchanged status is rewritten this often, to show that it is current. */
const REFRESH_MS = 60_000;

interface PassiveMonitorsDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly bus: Bus;
}

interface CachedResult {
  readonly inputs: string;
  readonly deadlineMs: number;
  readonly isLate: boolean;
  readonly result: MonitorResult;
}

/** Time for the dispatcher to read the condition and queue the notification. */
const DISPATCH_MS = 10_000;

/** Evaluates what needs no probe: heartbeats, roles, and paused or invalid monitors. */
export class PassiveMonitors {
  readonly #deps: PassiveMonitorsDeps;
  readonly #recorder: MonitorRecorder;
  readonly #startedMs: number;
  /** When reported failures stop firing. In memory, so that server downtime does not count. */
  readonly #heldUntilMs = new Map<string, number>();
  /** Cron schedules are too slow to evaluate in every round. */
  readonly #results = new WeakMap<HeartbeatMonitor, CachedResult>();

  constructor(deps: PassiveMonitorsDeps, recorder: MonitorRecorder) {
    this.#deps = deps;
    this.#recorder = recorder;
    this.#startedMs = deps.clock.nowMs();
  }

  async evaluate(monitors: readonly DeployedMonitor[]): Promise<void> {
    if (monitors.length === 0) return;
    const failures = await findReportedFailures(this.#deps.database);
    for (const name of this.#heldUntilMs.keys())
      if (!failures.has(name)) this.#heldUntilMs.delete(name);
    const heartbeats = await findHeartbeats(this.#deps.database);
    const starts = await findStarts(this.#deps.database);
    for (const monitor of monitors) {
      const failure = failures.get(monitor.name);
      if (failure !== undefined) await this.#holdFailure(monitor, failure);
      this.#evaluate(monitor, heartbeats.get(monitor.name), starts.get(monitor.name));
    }
  }

  /** A role that has lost all members becomes unknown. */
  async evaluateRoles(): Promise<void> {
    const { database, clock } = this.#deps;
    const roles = await createRoleStore(database).list(clock.wallMs(), true);
    const current = new Map(roles.map((role) => [ROLE_PREFIX + role.id, role]));
    // After a server outage, healthy members look stale until their agents reconnect.
    const awaitsAgents = clock.nowMs() - this.#startedMs < RETURN_MS_MAX;
    for (const name of new Set([...current.keys(), ...this.#recorder.measuredRoles()])) {
      const role = current.get(name);
      if (awaitsAgents && role !== undefined && role.silent > 0) continue;
      this.#record({ name, definition: null }, roleResult(role));
    }
  }

  #evaluate(
    monitor: DeployedMonitor,
    heartbeat: Heartbeat | undefined,
    startedMs: number | undefined,
  ): void {
    const plain = this.#resultOf(monitor, heartbeat);
    if (plain === undefined) return;
    const result = this.#withStart(monitor, plain, startedMs);
    const before = this.#recorder.status(monitor.name);
    this.#record(monitor, result);
    // A reported failure became a recent probe when it arrived.
    const isReported = heartbeat?.isFailure && heartbeat.atMs >= (before?.activeMs ?? Infinity);
    if (result.state === 'critical' && before?.state !== 'critical' && !isReported)
      this.#recorder.recordProbe(monitor.name, result);
  }

  #resultOf(
    { name, definition, error }: DeployedMonitor,
    heartbeat: Heartbeat | undefined,
  ): MonitorResult | undefined {
    if (definition === null) return plainResult('unknown', error);
    if (definition.paused) return plainResult('pending', 'paused');
    if (definition.type !== 'heartbeat') return undefined;
    const nowMs = Math.round(this.#deps.clock.wallMs());
    const activeMs = this.#recorder.status(name)?.activeMs ?? nowMs;
    const inputs = `${activeMs} ${heartbeat?.atMs} ${heartbeat?.isFailure}`;
    const cached = this.#results.get(definition);
    if (cached?.inputs === inputs && cached.isLate === nowMs > cached.deadlineMs)
      return cached.result;
    const deadlineMs =
      heartbeatDueMs(definition, heartbeat, activeMs) + durationMs(definition.grace);
    const result = heartbeatResult(definition, heartbeat, activeMs, nowMs);
    this.#results.set(definition, { inputs, deadlineMs, isLate: nowMs > deadlineMs, result });
    return result;
  }

  /** A start from before a pause does not count. */
  #withStart(
    { name, definition }: DeployedMonitor,
    result: MonitorResult,
    startedMs: number | undefined,
  ): MonitorResult {
    const activeMs = this.#recorder.status(name)?.activeMs ?? Infinity;
    if (definition?.type !== 'heartbeat' || definition.paused) return result;
    if (startedMs === undefined || startedMs < activeMs) return result;
    return withRunningJob(result, definition, startedMs, this.#deps.clock.wallMs());
  }

  /** Records a reported failure and keeps its alert firing, even if a success has followed. */
  async #holdFailure(monitor: DeployedMonitor, failure: ReportedFailure): Promise<void> {
    const { database, clock, bus } = this.#deps;
    const { name, definition } = monitor;
    if (definition?.type === 'heartbeat' && !definition.paused) {
      if (!failure.failureRecorded) {
        this.#record(monitor, failureResult(failure.failedAt.getTime(), failure.failureMessage));
        await this.#recorder.flush();
        await markFailureRecorded(database, failure);
        this.#heldUntilMs.delete(name);
      }
      const untilMs =
        this.#heldUntilMs.get(name) ?? clock.nowMs() + (await failureHoldMs(database, name));
      this.#heldUntilMs.set(name, untilMs);
      if (clock.nowMs() < untilMs) return;
    }
    await releaseFailure(database, failure);
    bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  }

  #record(
    { name, definition }: Pick<DeployedMonitor, 'name' | 'definition'>,
    result: MonitorResult,
  ): void {
    const nowMs = Math.round(this.#deps.clock.wallMs());
    const before = this.#recorder.status(name);
    const isSame = before?.state === result.state && before.output === result.output;
    if (isSame && Math.abs(nowMs - before.checkedMs) < REFRESH_MS) return;
    const policy = {
      attempts: 1,
      intervalMs: REFRESH_MS,
      isPaused: definition?.paused ?? false,
      awaitsNodes: false,
    };
    // The history holds one state per millisecond.
    this.#recorder.record(
      monitorLabel(name, definition),
      result,
      policy,
      nowMs === before?.checkedMs ? nowMs + 1 : nowMs,
    );
  }
}

/** How long a reported failure must keep firing to outlast the group wait of its routes. */
async function failureHoldMs(sql: Sql, name: string): Promise<number> {
  const failure = { ...monitorSubject(name), severity: 'critical', sinceMs: 0, text: '' } as const;
  const routes = await listRoutes(sql);
  let waitMs = routes.length === 0 ? DEFAULT_GROUP_WAIT_MS : 0;
  for (const { route } of routes) {
    if (!compileMatcher(route.matcher)(failure, 'critical')) continue;
    waitMs = Math.max(waitMs, route.gatherMs);
    if (!route.goesOn && !route.hours) break;
  }
  return waitMs + DISPATCH_MS;
}
