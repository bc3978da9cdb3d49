import type { Clock } from '@/common/base/clock';
import { availablePercent } from '@/common/monitoring/availability';
import { ticksOf } from '@/common/monitoring/check-span';
import type {
  PublicComponent,
  PublicStatus,
  StatusPageSettings,
} from '@/common/monitoring/status-page';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import {
  DAY_MS,
  HISTORY_DAYS,
  type MonitorHistory,
  NOTICE_MS,
  readMonitorHistory,
} from '../monitors/monitor-history';
import { ROLE_PREFIX } from '../monitors/monitor-store';
import { outagesOf } from '../monitors/outages';
import { readStatusPage, saveStatusPage } from './status-page-store';

export interface StatusPageServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly audit: AuditService;
  readonly wake: () => Promise<void>;
}

export interface StatusPageService {
  settings(): Promise<StatusPageSettings>;
  save(settings: StatusPageSettings, by: Actor): Promise<void>;
  /** Null while the page is disabled. */
  show(): Promise<PublicStatus | null>;
}

/** Visitors need no account, so they share one computed result. */
const CACHE_MS = 5_000;
const PERIODS_MAX = 20;

export function createStatusPageService({
  database,
  clock,
  audit,
  wake,
}: StatusPageServiceDeps): StatusPageService {
  let cached:
    | { readonly untilMs: number; readonly status: Promise<PublicStatus | null> }
    | undefined;
  return {
    settings: () => readStatusPage(database),

    async save(settings, by) {
      await database.transaction(async (sql) => {
        const before = await readStatusPage(sql);
        await saveStatusPage(sql, settings);
        await audit.record(sql, {
          by,
          action: 'status-page.save',
          target: 'status-page',
          before,
          after: settings,
        });
      });
      await wake();
      cached = undefined;
    },

    show() {
      if (cached === undefined || cached.untilMs < clock.nowMs()) {
        cached = {
          untilMs: clock.nowMs() + CACHE_MS,
          status: publicStatus(database, clock.wallMs()),
        };
      }
      return cached.status;
    },
  };
}

async function publicStatus(database: Database, nowMs: number): Promise<PublicStatus | null> {
  const { isEnabled, title, components } = await readStatusPage(database);
  if (!isEnabled) return null;
  const names = components.map(({ kind, id }) => (kind === 'role' ? ROLE_PREFIX + id : id));
  const histories = await readMonitorHistory(database, names, nowMs);
  const shown = components.map(({ label }, index) => ({
    label,
    history: histories.get(names[index] ?? ''),
  }));
  const maintenance = shown.flatMap(({ label, history }) =>
    (history?.maintenance ?? [])
      .filter(({ endMs }) => endMs > nowMs)
      .map((span) => ({ label, ...span })),
  );
  const incidents = shown
    .flatMap(({ label, history }) =>
      history === undefined
        ? []
        : outagesOf(history.spans, history.maintenance, history.status.checkedMs).map((outage) => ({
            label,
            ...outage,
          })),
    )
    .filter(({ endMs }) => endMs === null || endMs > nowMs - NOTICE_MS);
  return {
    title,
    atMs: nowMs,
    components: shown.map(({ label, history }) => componentOf(label, history, nowMs)),
    incidents: incidents.sort((a, b) => b.startMs - a.startMs).slice(0, PERIODS_MAX),
    maintenance: maintenance.sort((a, b) => a.startMs - b.startMs).slice(0, PERIODS_MAX),
  };
}

function componentOf(
  label: string,
  history: MonitorHistory | undefined,
  nowMs: number,
): PublicComponent {
  const { spans = [], maintenance = [], availability = [], status } = history ?? {};
  const toMs = (Math.floor(nowMs / DAY_MS) + 1) * DAY_MS;
  const window = {
    fromMs: toMs - HISTORY_DAYS * DAY_MS,
    toMs,
    knownUntilMs: nowMs,
    ticks: HISTORY_DAYS,
  };
  const longest = availability.at(-1);
  const isInMaintenance = maintenance.some(
    ({ startMs, endMs }) => startMs <= nowMs && nowMs < endMs,
  );
  // A day is coloured by its results, not by the time without any.
  const results = spans
    .map((span, index) => ({ span, endMs: spans[index + 1]?.fromMs ?? nowMs }))
    .filter(({ span }) => ['ok', 'warning', 'critical'].includes(span.state));
  const days = ticksOf([], window).map(({ fromMs, toMs: untilMs }) => {
    const states = results
      .filter(({ span, endMs }) => span.fromMs < untilMs && endMs >= fromMs)
      .map(({ span }) => span.state);
    return (['critical', 'warning', 'ok'] as const).find((state) => states.includes(state)) ?? null;
  });
  return {
    label,
    state: isInMaintenance ? 'maintenance' : (status?.state ?? 'pending'),
    uptimePercent: longest === undefined ? null : availablePercent(longest),
    days,
  };
}
