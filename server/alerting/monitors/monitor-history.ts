import { compileMatcher } from '@/common/alerting/engine/matcher';
import { pastMaintenance } from '@/common/alerting/engine/node-maintenance';
import type { SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import { type Availability, availabilityOf } from '@/common/monitoring/availability';
import type { CheckSpan } from '@/common/monitoring/check-span';
import type { MonitorStatus } from '@/common/monitoring/monitor-view';
import type { Sql } from '@/server/db/database';
import { findPastMaintenance, type StoredSilence } from '../silences/silence-store';
import { monitorSubject } from './monitor-conditions';
import { findMonitorSpans, findMonitors, ROLE_PREFIX } from './monitor-store';

export const DAY_MS = 86_400_000;
export const HISTORY_DAYS = 90;
/** How far the status page looks back for outages and ahead for maintenance. */
export const NOTICE_MS = 14 * DAY_MS;

export interface MonitorHistory {
  readonly status: MonitorStatus;
  readonly token: string;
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
  const silences = await findPastMaintenance(sql, within.startMs);
  const histories = new Map<string, MonitorHistory>();
  for (const { name, status, token } of names.flatMap((name) => stored.get(name) ?? [])) {
    const isStale = nowMs > status.expiresMs;
    const gap: CheckSpan[] = isStale ? [{ fromMs: status.checkedMs + 1, state: 'stale' }] : [];
    const spans = [...(changes.get(name) ?? []), ...gap];
    const maintenance = maintenanceOf(name, silences, within);
    const node = [{ fromMs: 0, state: 'live' } as const];
    histories.set(name, {
      status: isStale ? { ...status, state: 'stale' } : status,
      token,
      spans,
      maintenance,
      availability: availabilityOf({ node, check: spans, maintenance }, nowMs),
    });
  }
  return histories;
}

export function maintenanceOf(
  name: string,
  silences: readonly StoredSilence[],
  within: SilenceSpan,
): readonly SilenceSpan[] {
  const subject = name.startsWith(ROLE_PREFIX)
    ? {
        ...monitorSubject(''),
        kind: 'node' as const,
        check: null,
        roles: [name.slice(ROLE_PREFIX.length)],
      }
    : monitorSubject(name);
  const outage = { ...subject, severity: 'critical', sinceMs: 0, text: '' } as const;
  const matchAll = { group: '', nodeIds: [], roles: [], checks: [], kinds: [], severities: [] };
  const matching = silences
    .filter(({ matcher }) => compileMatcher(matcher)(outage, 'critical'))
    .map((silence) => ({ ...silence, matcher: matchAll }));
  return pastMaintenance(matching, new Map(), within)({ id: '', memberOf: [] });
}
