import type { CheckState } from '@/common/base/check-state';
import { DAY_MS } from '@/common/base/duration';
import { availablePercent } from '@/common/monitoring/availability';
import type { IncidentNote } from '@/common/monitoring/incident-note';
import {
  type PublicComponent,
  type PublicOutage,
  type PublicStatus,
  worstState,
} from '@/common/monitoring/public-status';
import { componentKey, type StatusComponent } from '@/common/monitoring/status-page';
import { findSilences } from '@/server/alerting/silences/silence-store';
import type { Sql } from '@/server/db/database';
import {
  HISTORY_DAYS,
  type MonitorHistory,
  NOTICE_MS,
  readMonitorHistory,
} from '@/server/monitors/monitor-history';
import { ROLE_PREFIX } from '@/server/monitors/monitor-store';
import { outagesOf } from '@/server/monitors/outages';
import { findNotes } from './incident-note-store';
import { publicMaintenance } from './public-maintenance';
import { readStatusPage } from './status-page-store';

const PERIODS_MAX = 20;

interface Service extends StatusComponent {
  readonly history: MonitorHistory | undefined;
}

/** Null while the page is disabled. */
export async function readPublicStatus(sql: Sql, nowMs: number): Promise<PublicStatus | null> {
  const settings = await readStatusPage(sql);
  if (!settings.isEnabled) return null;
  const named = settings.components.map((one) => ({
    ...one,
    name: one.kind === 'role' ? ROLE_PREFIX + one.id : one.id,
  }));
  const histories = await readMonitorHistory(
    sql,
    named.map(({ name }) => name),
    nowMs,
  );
  const services = named.map((one) => ({ ...one, history: histories.get(one.name) }));
  const notes = await findNotes(sql, nowMs - NOTICE_MS);
  const silences = await findSilences(sql, nowMs, 'maintenance');
  const ahead = { startMs: nowMs, endMs: nowMs + NOTICE_MS };
  const components = services.map((service) => componentOf(service, notes, nowMs));
  return {
    title: settings.title,
    atMs: nowMs,
    state: worstState(
      components.map(({ state }) => state),
      notes,
    ),
    components,
    notes: notes.map((note) => {
      const { id, title, impact, updates } = note;
      const labels = services.filter((service) => affects(note, service)).map(({ label }) => label);
      return { id, title, impact, updates, labels };
    }),
    incidents: recentOutages(services, nowMs),
    maintenance: publicMaintenance(silences, services, ahead).slice(0, PERIODS_MAX),
  };
}

function affects({ components }: IncidentNote, service: Service): boolean {
  return components.map(componentKey).includes(componentKey(service));
}

/** The limit never hides an ongoing outage. */
function recentOutages(services: readonly Service[], nowMs: number): PublicOutage[] {
  return services
    .flatMap(({ label, history }) => {
      if (history === undefined) return [];
      const outages = outagesOf(history.spans, history.maintenance, history.status.checkedMs);
      return outages.map(({ startMs, endMs }) => ({ label, startMs, endMs, history }));
    })
    .filter(({ endMs }) => endMs === null || endMs > nowMs - NOTICE_MS)
    .sort((a, b) => (b.endMs ?? nowMs) - (a.endMs ?? nowMs))
    .filter(({ endMs }, index) => endMs === null || index < PERIODS_MAX)
    .sort((a, b) => b.startMs - a.startMs)
    .map(({ history, ...outage }) => {
      const next = history.spans.find(
        ({ fromMs, state }) =>
          fromMs > outage.startMs && ['ok', 'warning', 'pending'].includes(state),
      );
      return { ...outage, isPaused: next?.state === 'pending' };
    });
}

/** A monitor's warning, such as an expiring certificate, is for operators: the service works. */
function visibleState({ kind }: Service, state: CheckState): CheckState {
  return kind === 'monitor' && state === 'warning' ? 'ok' : state;
}

function componentOf(
  service: Service,
  notes: readonly IncidentNote[],
  nowMs: number,
): PublicComponent {
  const { maintenance = [], availability = [], status } = service.history ?? {};
  const longest = availability.at(-1);
  const isInMaintenance = maintenance.some(
    ({ startMs, endMs }) => startMs <= nowMs && nowMs < endMs,
  );
  const measured = isInMaintenance
    ? 'maintenance'
    : visibleState(service, status?.state ?? 'pending');
  return {
    label: service.label,
    state: worstState(
      [measured],
      notes.filter((note) => affects(note, service)),
    ),
    uptimePercent: longest === undefined ? null : availablePercent(longest),
    days: dailyStates(service, nowMs),
    daysBeforeStart: daysBeforeStart(service, nowMs),
  };
}

function daysBeforeStart({ history }: Service, nowMs: number): number {
  const createdMs = history === undefined ? nowMs : (history.createdMs ?? 0);
  const ageDays = Math.floor(nowMs / DAY_MS) - Math.floor(createdMs / DAY_MS);
  return Math.max(0, HISTORY_DAYS - 1 - ageDays);
}

/** A day is coloured by its results outside maintenance, not by the time without any. */
function dailyStates(service: Service, nowMs: number): (CheckState | null)[] {
  const { spans = [], maintenance = [] } = service.history ?? {};
  const firstDay = Math.floor(nowMs / DAY_MS) + 1 - HISTORY_DAYS;
  const days = Array.from({ length: HISTORY_DAYS }, () => new Set<CheckState>());
  for (const [index, { fromMs, state }] of spans.entries()) {
    const untilMs = spans[index + 1]?.fromMs ?? nowMs + 1;
    if (maintenance.some(({ startMs, endMs }) => startMs <= fromMs && untilMs <= endMs)) continue;
    for (let day = Math.max(firstDay, Math.floor(fromMs / DAY_MS)); day * DAY_MS < untilMs; day++) {
      days[day - firstDay]?.add(visibleState(service, state));
    }
  }
  return days.map(
    (states) => (['critical', 'warning', 'ok'] as const).find((state) => states.has(state)) ?? null,
  );
}
