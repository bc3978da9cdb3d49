import { pastMaintenance } from '@/common/alerting/engine/node-maintenance';
import type { SilenceSpan } from '@/common/alerting/engine/silence-calendar';
import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { requireTimeZone, timeZoneWarnings } from '@/common/base/time-zone';
import { momentOf } from '@/common/base/zoned-time';
import { availabilityBetween, availablePercent } from '@/common/monitoring/availability';
import {
  type AvailabilityQuery,
  type AvailabilityReport,
  type AvailabilityRow,
  monthBefore,
  REPORT_KINDS,
  REPORT_MONTHS,
} from '@/common/monitoring/availability-report';
import { findPastMaintenance, type StoredSilence } from '@/server/alerting/silences/silence-store';
import type { Database } from '@/server/db/database';
import { findNodeRoles } from '@/server/fleet/nodes/document-store';
import type { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { monitorMaintenance } from '@/server/monitors/monitor-maintenance';
import { findCreationTimes, ROLE_PREFIX } from '@/server/monitors/monitor-store';
import { findStateChanges, findTrackedMonitors } from './availability-queries';

export interface ReportServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly deployed: DeployedMonitors;
}

export interface ReportService {
  /** @throws {AppError} INVALID for a future month or an unknown time zone */
  availability(query: AvailabilityQuery): Promise<AvailabilityReport>;
}

const RULE = [
  'Availability is uptime divided by uptime plus downtime, rounded down. Planned maintenance and missing data count as neither.',
  'Coverage is the share of the time outside maintenance that has data. It starts when a monitor or service is created or a node enrols. Data is missing while no server runs, while a result is pending or unknown or a monitor is paused, and after a node leaves.',
  'A monitor is down from a confirmed failure until it recovers; a warning counts as up. A service is down while none of its members is healthy. A node is down while its status is down or stale.',
  'Deleted monitors and removed nodes are not included.',
];

/** Bounds memory, and frees the database connection between queries. */
const BATCH_SIZE = 50;

type Subject = Pick<AvailabilityRow, 'kind' | 'id' | 'name'>;

interface Selection {
  readonly period: SilenceSpan;
  readonly silences: readonly StoredSilence[];
  readonly includes: (subject: Subject) => boolean;
}

export function createReportService(deps: ReportServiceDeps): ReportService {
  return {
    async availability(query) {
      const { timeZone } = query;
      requireTimeZone(timeZone);
      const [timeZoneWarning] = timeZoneWarnings(timeZone);
      const nowMs = Math.floor(deps.clock.wallMs());
      const { month, startMs, endMs } = calendarMonth(query, nowMs);
      const period = { startMs, endMs: Math.min(endMs, nowMs) };
      const selection: Selection = {
        period,
        silences: await findPastMaintenance(deps.database, startMs),
        includes: ({ kind, id, name }) =>
          kind === (query.kind ?? kind) &&
          [id, name].some((text) => text.toLowerCase().includes(query.search.toLowerCase())),
      };
      const rows = [...(await monitorRows(deps, selection)), ...(await nodeRows(deps, selection))];
      const isMonthOver = endMs <= nowMs;
      const withGaps = rows.filter(({ unknownMs }) => unknownMs > 0).length;
      const warnings = [
        !isMonthOver && 'The month is not over.',
        month < monthBefore(nowMs, timeZone, REPORT_MONTHS - 1) &&
          `History is retained for ${REPORT_MONTHS} months.`,
        withGaps > 0 &&
          `Data is missing in ${withGaps} of ${rows.length} rows; see their coverage.`,
      ].filter((warning) => warning !== false);
      return {
        month,
        timeZone,
        ...period,
        isMonthOver,
        warnings,
        ...(timeZoneWarning !== undefined && { timeZoneWarning }),
        rule: RULE,
        rows: rows.sort(worstFirst),
      };
    },
  };
}

function calendarMonth(
  { month: given, timeZone }: AvailabilityQuery,
  nowMs: number,
): SilenceSpan & { readonly month: string } {
  const monthsAgo = ['current', 'previous'].indexOf(given);
  const month = monthsAgo < 0 ? given : monthBefore(nowMs, timeZone, monthsAgo);
  const [year = 0, number = 1] = month.split('-').map(Number);
  const startMs = momentOf(Date.UTC(year, number - 1), timeZone);
  if (startMs > nowMs)
    throw new AppError('INVALID', `The month ${month} has not started in ${timeZone}.`);
  return { month, startMs, endMs: momentOf(Date.UTC(year, number), timeZone) };
}

async function monitorRows(
  { database, deployed, clock }: ReportServiceDeps,
  { period, silences, includes }: Selection,
): Promise<AvailabilityRow[]> {
  const titles = new Map(
    (await deployed.list()).map(({ name, definition }) => [name, definition?.title]),
  );
  const subjectOf = (name: string): Subject =>
    name.startsWith(ROLE_PREFIX)
      ? serviceSubject(name.slice(ROLE_PREFIX.length))
      : { kind: 'monitor', id: name, name: titles.get(name) || name };
  const nowMs = clock.wallMs();
  const monitors = (await findTrackedMonitors(database)).filter(({ name }) =>
    includes(subjectOf(name)),
  );
  const maintenanceOf = monitorMaintenance(silences, period);
  const node = [{ fromMs: 0, state: 'live' } as const];
  const rows: AvailabilityRow[] = [];
  for (const batch of chunked(monitors, BATCH_SIZE)) {
    const names = batch.map(({ name }) => name);
    const changes = await findStateChanges(database, 'MonitorEvent', names, period);
    const created = await findCreationTimes(database, names, nowMs);
    for (const { name, checkedMs, expiresMs } of batch) {
      const createdMs = created.get(name);
      if (createdMs !== undefined && createdMs >= period.endMs) continue;
      // A gap is recorded only when results resume.
      const gap = nowMs > expiresMs ? [{ fromMs: checkedMs + 1, state: 'stale' } as const] : [];
      const check = [...(changes.get(name) ?? []), ...gap];
      const past = { node, check, maintenance: maintenanceOf(name), createdMs };
      rows.push(rowOf(subjectOf(name), past, period));
    }
  }
  return rows;
}

/** The service that a pack declares has the ID `PACK.service`. */
function serviceSubject(id: string): Subject {
  return { kind: 'role', id, name: id.replace(/\.service$/, '') };
}

async function nodeRows(
  { database }: ReportServiceDeps,
  { period, silences, includes }: Selection,
): Promise<AvailabilityRow[]> {
  const enrolled = await database.prisma.node.findMany({
    where: { enrolledAt: { lt: new Date(period.endMs) }, admission: { not: 'pending' } },
    select: { id: true, name: true, memberOf: true, enrolledAt: true },
  });
  const nodes = enrolled.map((node) => ({ ...node, kind: 'node' as const })).filter(includes);
  const maintenanceOf = pastMaintenance(silences, await findNodeRoles(database, silences), period);
  const rows: AvailabilityRow[] = [];
  for (const batch of chunked(nodes, BATCH_SIZE)) {
    const changes = await findStateChanges(
      database,
      'NodeEvent',
      batch.map(({ id }) => id),
      period,
    );
    for (const node of batch) {
      const states = changes.get(node.id) ?? [];
      const createdMs = Math.min(node.enrolledAt.getTime(), states[0]?.fromMs ?? Infinity);
      rows.push(rowOf(node, { node: states, maintenance: maintenanceOf(node), createdMs }, period));
    }
  }
  return rows;
}

function rowOf(
  { kind, id, name }: Subject,
  past: Parameters<typeof availabilityBetween>[0],
  { startMs, endMs }: SilenceSpan,
): AvailabilityRow {
  const spent = availabilityBetween(past, startMs, endMs);
  const expectedMs = spent.upMs + spent.downMs + spent.unknownMs;
  const { createdMs = startMs } = past;
  const coveragePercent =
    expectedMs === 0 ? null : (100 * (spent.upMs + spent.downMs)) / expectedMs;
  return {
    kind,
    id,
    name,
    availabilityPercent: availablePercent(spent),
    coveragePercent,
    ...(createdMs > startMs && { sinceMs: createdMs }),
    ...spent,
  };
}

/** Rows without data come last. */
function worstFirst(a: AvailabilityRow, b: AvailabilityRow): number {
  return (
    REPORT_KINDS.indexOf(a.kind) - REPORT_KINDS.indexOf(b.kind) ||
    (a.availabilityPercent ?? Number.MAX_VALUE) - (b.availabilityPercent ?? Number.MAX_VALUE) ||
    a.name.localeCompare(b.name)
  );
}
