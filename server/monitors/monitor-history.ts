import type { SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import { DAY_MS } from '@/common/base/duration';
import { type Availability, availabilityOf } from '@/common/monitoring/availability';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { MonitorStatus } from '@/common/monitoring/monitor-view';
import { findPastMaintenance } from '@/server/alerting/silences/silence-store';
import type { Sql } from '@/server/db/database';
import { monitorMaintenance } from './monitor-maintenance';
import { findCreationTimes, findMonitorSpans, findMonitors } from './monitor-store';

export const HISTORY_DAYS = 90;
/** How far the status page looks back for outages and ahead for maintenance. */
export const NOTICE_MS = 14 * DAY_MS;

export interface MonitorHistory {
  readonly status: MonitorStatus;
  readonly token: string;
  readonly predatesOutputGuess: boolean;
  /** Undefined if it is older than its history. */
  readonly createdMs: number | undefined;
  readonly spans: readonly CheckSpan[];
  readonly availability: readonly Availability[];
  /** Past and planned. */
  readonly maintenance: readonly SilenceSpan[];
}

/** Monitors that have not been evaluated yet are left out. */
export async function readMonitorHistory(
  sql: Sql,
  names: readonly string[],
  nowMs: number,
): Promise<Map<string, MonitorHistory>> {
  const within = { startMs: nowMs - HISTORY_DAYS * DAY_MS, endMs: nowMs + NOTICE_MS };
  const stored = await findMonitors(sql, names);
  const changes = await findMonitorSpans(sql, names);
  const created = await findCreationTimes(sql, names, nowMs);
  const silences = await findPastMaintenance(sql, within.startMs);
  const maintenanceOf = monitorMaintenance(silences, within);
  const histories = new Map<string, MonitorHistory>();
  for (const { name, status, token, predatesOutputGuess } of names.flatMap(
    (name) => stored.get(name) ?? [],
  )) {
    const isStale = nowMs > status.expiresMs;
    const gap: CheckSpan[] = isStale ? [{ fromMs: status.checkedMs + 1, state: 'stale' }] : [];
    const spans = [...(changes.get(name) ?? []), ...gap];
    const maintenance = maintenanceOf(name);
    const node = [{ fromMs: 0, state: 'live' } as const];
    const createdMs = created.get(name);
    histories.set(name, {
      status: isStale ? { ...status, state: 'stale' } : status,
      token,
      predatesOutputGuess,
      createdMs,
      spans,
      maintenance,
      availability: availabilityOf({ node, check: spans, maintenance, createdMs }, nowMs),
    });
  }
  return histories;
}
