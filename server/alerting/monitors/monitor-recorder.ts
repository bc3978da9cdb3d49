import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { CheckSpan } from '@/common/monitoring/check-span';
import { nextStatus, type StatusPolicy } from '@/common/monitoring/monitor-state';
import type { MonitorResult, MonitorStatus } from '@/common/monitoring/monitor-view';
import type { Database } from '@/server/db/database';
import type { SampleReceiver } from '@/server/metrics/prometheus/sample-receiver';
import { batchOf } from '@/server/metrics/prometheus/series-batch';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import { deleteMonitors, findMonitors, saveMonitorStatus } from './monitor-store';

export interface MonitorRecorderDeps {
  readonly database: Database;
  readonly received: Pick<SampleReceiver, 'takeFrom'>;
  readonly claim: Claim;
  readonly bus: Bus;
  readonly log: Log;
}

const SOURCE = { id: 'monitors', name: 'monitors' };

/** Stores monitor results. It mirrors the database, so it is valid only while the claim is held. */
export class MonitorRecorder {
  readonly #deps: MonitorRecorderDeps;
  readonly #statuses: Map<string, MonitorStatus>;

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

  async record(
    name: string,
    result: MonitorResult,
    policy: StatusPolicy,
    nowMs: number,
  ): Promise<MonitorStatus> {
    const { database, claim } = this.#deps;
    const before = this.#statuses.get(name);
    const status = nextStatus(before, result, policy, nowMs);
    const events = eventsOf(before, status);
    await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await saveMonitorStatus(sql, name, status, events);
    });
    this.#statuses.set(name, status);
    if (events.length > 0) this.#announce();
    if (result.nodes.length > 0) await this.#recordSamples(name, result, nowMs);
    return status;
  }

  /** Deletes all other monitors with their history. */
  async retain(names: ReadonlySet<string>): Promise<void> {
    const removed = [...this.#statuses.keys()].filter((name) => !names.has(name));
    if (removed.length === 0) return;
    await deleteMonitors(this.#deps.database, removed);
    for (const name of removed) this.#statuses.delete(name);
    this.#announce();
  }

  #announce(): void {
    this.#deps.bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  }

  async #recordSamples(name: string, { latencyMs }: MonitorResult, nowMs: number): Promise<void> {
    if (latencyMs === null) return;
    const labels = [
      ['__name__', 'monitor_latency_seconds'],
      ['monitor', name],
    ] as const;
    try {
      await this.#deps.received.takeFrom(
        SOURCE,
        batchOf([{ labels, times: [nowMs], values: [latencyMs / 1_000] }]),
      );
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
