import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { ProbedMonitor } from '@/common/monitoring/monitor';
import {
  failureResult,
  type Heartbeat,
  heartbeatResult,
  plainResult,
  roleResult,
} from '@/common/monitoring/monitor-state';
import type { MonitorResult } from '@/common/monitoring/monitor-view';
import { durationMs } from '@/common/monitoring/probe-fields';
import { createRoleStore } from '@/server/monitoring/roles/role-store';
import { readStatusPage } from '../status-page/status-page-store';
import type { DeployedMonitor, DeployedMonitors } from './deployed-monitors';
import { failureHoldMs } from './failure-holds';
import { MonitorRecorder, type MonitorRecorderDeps } from './monitor-recorder';
import {
  findHeartbeats,
  findReportedFailures,
  markFailureRecorded,
  type ReportedFailure,
  ROLE_PREFIX,
  releaseFailure,
} from './monitor-store';
import type { Prober } from './prober';

const ROUND_MS = 2_000;
const IDLE_MS = 60_000;
/** The interval while a failure is unconfirmed or no node could probe. */
const RETRY_MS = 5_000;
const ROLES_MS = 10_000;
/** An unchanged passive status is rewritten this often, to show that it is current. */
const REFRESH_MS = 60_000;

export interface MonitorJobDeps extends MonitorRecorderDeps {
  readonly clock: Clock;
  readonly deployed: DeployedMonitors;
  readonly prober: Pick<Prober, 'run'>;
}

interface Schedule {
  readonly sha256: string;
  /** Infinite while a probe runs. */
  dueMs: number;
  result?: MonitorResult | undefined;
}

/** Evaluates monitors and the status page's roles on the server that holds the claim. */
export class MonitorJob {
  readonly #deps: MonitorJobDeps;
  readonly #stop = new AbortController();
  readonly #schedules = new Map<string, Schedule>();
  /** When reported failures stop firing. In memory, so that server downtime does not count. */
  readonly #heldUntilMs = new Map<string, number>();
  #recorder: MonitorRecorder | undefined;
  #rolesDueMs = 0;
  #running: Promise<void> = Promise.resolve();
  #isQueued = false;
  #cancel: Cancel = () => undefined;

  constructor(deps: MonitorJobDeps) {
    this.#deps = deps;
  }

  start(): void {
    void this.#followDeployments();
    void this.wake();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#cancel();
    await this.#running;
  }

  /** Runs a round now. Never rejects. */
  wake(): Promise<void> {
    if (!this.#isQueued) this.#running = this.#running.then(() => this.#run());
    this.#isQueued = true;
    return this.#running;
  }

  async #followDeployments(): Promise<void> {
    for await (const _ of this.#deps.bus.follow(['packs', 'resync'], this.#stop.signal))
      void this.wake();
  }

  async #run(): Promise<void> {
    const { clock, claim, log } = this.#deps;
    const { signal } = this.#stop;
    this.#isQueued = false;
    this.#cancel();
    let waitMs = RETRY_MS;
    try {
      signal.throwIfAborted();
      if (claim.isHeld) waitMs = await this.#round();
      else this.#reset();
    } catch (error) {
      this.#reset();
      if (!signal.aborted) log.warn('failed to evaluate monitors', { reason: messageOf(error) });
    }
    if (!signal.aborted) this.#cancel = clock.after(waitMs, () => void this.wake());
  }

  #reset(): void {
    this.#recorder = undefined;
    this.#schedules.clear();
    this.#heldUntilMs.clear();
  }

  /** @returns the time until the next round */
  async #round(): Promise<number> {
    const { database, deployed } = this.#deps;
    this.#recorder ??= await MonitorRecorder.open(this.#deps);
    const recorder = this.#recorder;
    const monitors = await deployed.list();
    const { components } = await readStatusPage(database);
    const roles = components.filter(({ kind }) => kind === 'role').map(({ id }) => id);
    const names = new Set([
      ...monitors.map(({ name }) => name),
      ...roles.map((id) => ROLE_PREFIX + id),
    ]);
    await recorder.retain(names);
    for (const name of this.#schedules.keys()) if (!names.has(name)) this.#schedules.delete(name);
    if (names.size === 0) return IDLE_MS;
    const failures = await findReportedFailures(database);
    for (const name of this.#heldUntilMs.keys())
      if (!failures.has(name)) this.#heldUntilMs.delete(name);
    const heartbeats = await findHeartbeats(database);
    for (const monitor of monitors) {
      const failure = failures.get(monitor.name);
      if (failure !== undefined) await this.#holdFailure(recorder, monitor, failure);
      await this.#evaluate(recorder, monitor, heartbeats.get(monitor.name));
    }
    await this.#evaluateRoles(recorder, roles);
    return ROUND_MS;
  }

  /** Records a reported failure and keeps its alert firing, even if a success has followed. */
  async #holdFailure(
    recorder: MonitorRecorder,
    { name, definition }: DeployedMonitor,
    failure: ReportedFailure,
  ): Promise<void> {
    const { database, clock, bus } = this.#deps;
    if (definition?.type === 'heartbeat' && !definition.paused) {
      if (!failure.failureRecorded) {
        await this.#recordPassive(recorder, name, failureResult(failure.failedAt.getTime()));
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

  async #evaluate(
    recorder: MonitorRecorder,
    monitor: DeployedMonitor,
    heartbeat: Heartbeat | undefined,
  ): Promise<void> {
    const { name, definition, error } = monitor;
    if (definition === null)
      return this.#recordPassive(recorder, name, plainResult('unknown', error));
    if (definition.paused) {
      this.#schedules.delete(name);
      return this.#recordPassive(recorder, name, plainResult('pending', 'paused'), true);
    }
    if (definition.type !== 'heartbeat') return this.#probeIfDue(recorder, monitor, definition);
    const nowMs = Math.round(this.#deps.clock.wallMs());
    const activeMs = recorder.status(name)?.activeMs ?? nowMs;
    return this.#recordPassive(
      recorder,
      name,
      heartbeatResult(definition, heartbeat, activeMs, nowMs),
    );
  }

  async #probeIfDue(
    recorder: MonitorRecorder,
    { name, sha256 }: DeployedMonitor,
    definition: ProbedMonitor,
  ): Promise<void> {
    const { clock, prober } = this.#deps;
    const known = this.#schedules.get(name);
    const schedule: Schedule = known?.sha256 === sha256 ? known : { sha256, dueMs: 0 };
    this.#schedules.set(name, schedule);
    if (schedule.result !== undefined) {
      const intervalMs = durationMs(definition.interval);
      const policy = {
        attempts: definition.attempts,
        intervalMs,
        isPaused: false,
        awaitsNodes: true,
      };
      const status = await recorder.record(
        name,
        schedule.result,
        policy,
        Math.round(clock.wallMs()),
      );
      const isUnsure = status.failures > 0 || status.state === 'unknown';
      schedule.result = undefined;
      schedule.dueMs = clock.nowMs() + (isUnsure ? RETRY_MS : intervalMs);
    }
    if (clock.nowMs() < schedule.dueMs) return;
    schedule.dueMs = Number.POSITIVE_INFINITY;
    void prober
      .run(definition)
      .catch((error: unknown) => plainResult('unknown', messageOf(error)))
      .then((result) => {
        schedule.result = result;
        return this.wake();
      });
  }

  async #evaluateRoles(recorder: MonitorRecorder, ids: readonly string[]): Promise<void> {
    const { database, clock } = this.#deps;
    const hasNew = ids.some((id) => recorder.status(ROLE_PREFIX + id) === undefined);
    if (ids.length === 0 || (!hasNew && clock.nowMs() < this.#rolesDueMs)) return;
    this.#rolesDueMs = clock.nowMs() + ROLES_MS;
    const roles = await createRoleStore(database).list(clock.wallMs());
    for (const id of ids) {
      await this.#recordPassive(
        recorder,
        ROLE_PREFIX + id,
        roleResult(roles.find((role) => role.id === id)),
      );
    }
  }

  async #recordPassive(
    recorder: MonitorRecorder,
    name: string,
    result: MonitorResult,
    isPaused = false,
  ): Promise<void> {
    const nowMs = Math.round(this.#deps.clock.wallMs());
    const before = recorder.status(name);
    const isSame = before?.state === result.state && before.output === result.output;
    if (isSame && Math.abs(nowMs - before.checkedMs) < REFRESH_MS) return;
    const policy = { attempts: 1, intervalMs: REFRESH_MS, isPaused, awaitsNodes: false };
    // The history holds one state per millisecond.
    await recorder.record(name, result, policy, nowMs === before?.checkedMs ? nowMs + 1 : nowMs);
  }
}
