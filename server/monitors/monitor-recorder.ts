import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { MonitorLabel } from '@/common/monitoring/monitor-label';
import { nextStatus, type StatusPolicy } from '@/common/monitoring/monitor-lifecycle';
import { plainResult } from '@/common/monitoring/monitor-state';
import type { RecentProbe } from '@/common/monitoring/monitor-view';
import {
  LATENCY_METRIC,
  MONITOR_SOURCE,
  type MonitorResult,
  type MonitorStatus,
} from '@/common/monitoring/monitor-view';
import type { Database } from '@/server/db/database';
import type { SampleReceiver } from '@/server/metrics/prometheus/sample-receiver';
import { batchOf } from '@/server/metrics/prometheus/series-batch';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import type { DeployedMonitor } from './deployed-monitors';
import { findContinued } from './monitor-identity';
import {
  deleteMonitors,
  EVENT_RETENTION_MS,
  findMonitors,
  type MonitorEvent,
  ROLE_PREFIX,
  saveMonitorEvents,
  saveMonitorStatuses,
} from './monitor-store';
import { addRecentProbes } from './recent-probe-store';
import {
  archiveMonitors,
  findRemovedMonitors,
  type RemovedMonitor,
  restoreMonitors,
} from './removed-monitor-store';

export interface MonitorRecorderDeps {
  readonly database: Database;
  readonly received: Pick<SampleReceiver, 'takeFrom'>;
  readonly claim: Claim;
  readonly bus: Bus;
  readonly log: Log;
}

const SOURCE = { id: MONITOR_SOURCE, name: MONITOR_SOURCE };
const VERSIONS_MAX = 50;
/** A removed monitor is paused, so that the time until a rollback is neither uptime nor overdue. */
const PAUSED: StatusPolicy = { attempts: 1, intervalMs: 0, isPaused: true, awaitsNodes: false };

/** Stores monitor results. It mirrors the database, so it is valid only while the claim is held. */
export class MonitorRecorder {
  readonly #deps: MonitorRecorderDeps;
  readonly #statuses = new Map<string, MonitorStatus>();
  readonly #versions = new Map<string, readonly string[]>();
  #unsaved = new Map<string, MonitorStatus>();
  readonly #events: MonitorEvent[] = [];
  #probes = new Map<string, readonly RecentProbe[]>();
  #affectsAlerts = false;

  static async open(deps: MonitorRecorderDeps): Promise<MonitorRecorder> {
    const recorder = new MonitorRecorder(deps);
    await recorder.#load();
    return recorder;
  }

  private constructor(deps: MonitorRecorderDeps) {
    this.#deps = deps;
  }

  status(name: string): MonitorStatus | undefined {
    return this.#statuses.get(name);
  }

  measuredRoles(): string[] {
    return [...this.#statuses]
      .filter(([name, { state }]) => name.startsWith(ROLE_PREFIX) && state !== 'unknown')
      .map(([name]) => name);
  }

  /** The status is stored by the next `flush`. */
  record(
    about: MonitorLabel,
    result: MonitorResult,
    policy: StatusPolicy,
    nowMs: number,
  ): MonitorStatus {
    const { name } = about;
    const before = this.#statuses.get(name);
    const status = { ...nextStatus(before, result, policy, nowMs), about };
    const events = eventsOf(before, status);
    for (const event of events)
      this.#events.push({
        ...event,
        name,
        output: event.state === 'critical' ? status.output : '',
      });
    if (!name.startsWith(ROLE_PREFIX))
      this.#affectsAlerts ||= events.length > 0 || status.isFlapping !== before?.isFlapping;
    this.#statuses.set(name, status);
    this.#unsaved.set(name, status);
    return status;
  }

  /** Adds a result that was just recorded to the monitor's recent probes. */
  recordProbe(name: string, { state, latencyMs }: MonitorResult): void {
    const atMs = this.#statuses.get(name)?.checkedMs;
    if (atMs !== undefined)
      this.#probes.set(name, [...(this.#probes.get(name) ?? []), { atMs, state, latencyMs }]);
  }

  async flush(): Promise<void> {
    const { database, claim } = this.#deps;
    const statuses = this.#unsaved;
    if (statuses.size === 0) return;
    this.#unsaved = new Map();
    const events = this.#events.splice(0);
    const probes = this.#probes;
    this.#probes = new Map();
    await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await saveMonitorStatuses(sql, statuses, this.#versions);
      await saveMonitorEvents(sql, events);
      await addRecentProbes(sql, probes);
    });
    if (this.#affectsAlerts) this.#announce();
    this.#affectsAlerts = false;
    await this.#recordSamples(statuses);
  }

  /** Archives all other monitors, and restores those that are back. A former role stays for reports. */
  async retain(monitors: readonly DeployedMonitor[], nowMs: number): Promise<void> {
    const changed = monitors.filter(
      ({ name, sha256 }) => !this.#versions.get(name)?.includes(sha256),
    );
    const restored = await this.#findRestored(changed);
    const staying = new Set(monitors.map(({ name }) => name));
    for (const { name } of restored) staying.delete(name);
    const removed = [...this.#statuses].filter(
      ([name]) => !name.startsWith(ROLE_PREFIX) && !staying.has(name),
    );
    for (const name of this.#versions.keys())
      if (!staying.has(name) && !this.#statuses.has(name)) this.#versions.delete(name);
    if (removed.length + restored.length > 0) await this.#exchange(removed, restored, nowMs);
    for (const { name, sha256 } of changed) {
      const others = (this.#versions.get(name) ?? []).filter((one) => one !== sha256);
      this.#versions.set(name, [...others, sha256].slice(-VERSIONS_MAX));
    }
    await this.#deleteFormerRoles(nowMs);
  }

  async #load(names?: readonly string[]): Promise<void> {
    for (const { name, status, versions } of (
      await findMonitors(this.#deps.database, names)
    ).values()) {
      this.#statuses.set(name, status);
      this.#versions.set(name, versions);
    }
  }

  async #findRestored(changed: readonly DeployedMonitor[]): Promise<RemovedMonitor[]> {
    if (changed.length === 0) return [];
    const removed = await findRemovedMonitors(
      this.#deps.database,
      changed.map(({ name }) => name),
    );
    return changed.flatMap(
      (one) => findContinued(one, removed, this.#statuses.has(one.name)) ?? [],
    );
  }

  async #exchange(
    removed: readonly (readonly [string, MonitorStatus])[],
    restored: readonly RemovedMonitor[],
    nowMs: number,
  ): Promise<void> {
    const { database, claim } = this.#deps;
    const waiting = plainResult('pending', 'waiting for the next result');
    for (const [name, { about = { name, title: name, target: '' }, checkedMs }] of removed)
      this.record(about, waiting, PAUSED, Math.max(Math.round(nowMs), checkedMs + 1));
    await this.flush();
    const names = removed.map(([name]) => name);
    await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await archiveMonitors(sql, names, nowMs);
      await restoreMonitors(
        sql,
        restored.map(({ token }) => token),
      );
    });
    for (const name of names) {
      this.#statuses.delete(name);
      this.#versions.delete(name);
    }
    await this.#load(restored.map(({ name }) => name));
    this.#announce();
  }

  async #deleteFormerRoles(nowMs: number): Promise<void> {
    const expired = [...this.#statuses]
      .filter(
        ([name, { checkedMs }]) =>
          name.startsWith(ROLE_PREFIX) && checkedMs < nowMs - EVENT_RETENTION_MS,
      )
      .map(([name]) => name);
    if (expired.length === 0) return;
    await deleteMonitors(this.#deps.database, expired);
    for (const name of expired) this.#statuses.delete(name);
  }

  #announce(): void {
    this.#deps.bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  }

  async #recordSamples(statuses: ReadonlyMap<string, MonitorStatus>): Promise<void> {
    const series = [...statuses].flatMap(([name, { latencyMs, checkedMs }]) => {
      const labels = [
        ['__name__', LATENCY_METRIC],
        ['monitor', name],
      ] as const;
      return latencyMs === null
        ? []
        : [{ labels, times: [checkedMs], values: [latencyMs / 1_000] }];
    });
    if (series.length === 0) return;
    try {
      await this.#deps.received.takeFrom(SOURCE, batchOf(series));
    } catch (error) {
      this.#deps.log.warn('failed to store a monitor sample', { reason: messageOf(error) });
    }
  }
}

/** Time in which no server ran the monitor does not count as uptime. */
function eventsOf(
  before: MonitorStatus | undefined,
  { state, checkedMs }: MonitorStatus,
): CheckSpan[] {
  const now = { fromMs: checkedMs, state };
  if (before !== undefined && checkedMs > before.expiresMs) {
    return [{ fromMs: before.checkedMs + 1, state: 'stale' }, now];
  }
  return before?.state === state ? [] : [now];
}
