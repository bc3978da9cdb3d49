import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { MonitorLabel } from '@/common/monitoring/monitor-label';
import { nextStatus, type StatusPolicy } from '@/common/monitoring/monitor-lifecycle';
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
import type { MonitorSecrets } from './monitor-secrets';
import {
  deleteMonitors,
  EVENT_RETENTION_MS,
  findMonitors,
  type MonitorEvent,
  ROLE_PREFIX,
  saveMonitorEvents,
  saveMonitorStatuses,
} from './monitor-store';

export interface MonitorRecorderDeps {
  readonly database: Database;
  readonly received: Pick<SampleReceiver, 'takeFrom'>;
  readonly monitorSecrets: Pick<MonitorSecrets, 'remove'>;
  readonly claim: Claim;
  readonly bus: Bus;
  readonly log: Log;
}

const SOURCE = { id: MONITOR_SOURCE, name: MONITOR_SOURCE };

/** Stores monitor results. It mirrors the database, so it is valid only while the claim is held. */
export class MonitorRecorder {
  readonly #deps: MonitorRecorderDeps;
  readonly #statuses: Map<string, MonitorStatus>;
  #unsaved = new Map<string, MonitorStatus>();
  readonly #events: MonitorEvent[] = [];
  #affectsAlerts = false;

  static async open(deps: MonitorRecorderDeps): Promise<MonitorRecorder> {
    const stored = [...(await findMonitors(deps.database)).values()];
    return new MonitorRecorder(deps, new Map(stored.map(({ name, status }) => [name, status])));
  }

  private constructor(deps: MonitorRecorderDeps, statuses: Map<string, MonitorStatus>) {
    this.#deps = deps;
    this.#statuses = statuses;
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

  async flush(): Promise<void> {
    const { database, claim } = this.#deps;
    const statuses = this.#unsaved;
    if (statuses.size === 0) return;
    this.#unsaved = new Map();
    const events = this.#events.splice(0);
    await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await saveMonitorStatuses(sql, statuses);
      await saveMonitorEvents(sql, events);
    });
    if (this.#affectsAlerts) this.#announce();
    this.#affectsAlerts = false;
    await this.#recordSamples(statuses);
  }

  /** Deletes all other monitors with their history and secrets. A former role stays for reports. */
  async retain(names: ReadonlySet<string>, nowMs: number): Promise<void> {
    const removed = [...this.#statuses]
      .filter(([name, { checkedMs }]) =>
        name.startsWith(ROLE_PREFIX) ? checkedMs < nowMs - EVENT_RETENTION_MS : !names.has(name),
      )
      .map(([name]) => name);
    if (removed.length === 0) return;
    await this.#deps.monitorSecrets.remove(removed);
    await deleteMonitors(this.#deps.database, removed);
    for (const name of removed) this.#statuses.delete(name);
    this.#announce();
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
