import type {
  AcknowledgeRequest,
  BacktestRequest,
  IncidentHistoryQuery,
  IncidentQuery,
  NoteRequest,
} from '@/common/alerting/alert-query';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { storable } from '@/common/base/text';
import type { Database } from '@/server/db/database';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { incidentSubject } from '@/server/platform/timeline/subjects';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { backtest } from './backtest/backtest';
import { requestAck } from './incidents/ack-store';
import { addEvents } from './incidents/event-store';
import { findIncident } from './incidents/incident-detail-queries';
import { findClosedIncidents, findOpenIncidents } from './incidents/incident-list-queries';
import { findIncidentTitle } from './incidents/incident-store';
import { reportNoise } from './incidents/noise-queries';
import { findRecordedAlerts } from './incidents/recorded-alert-queries';

export interface AlertServiceDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly samples: SampleStore;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly clock: Clock;
}

/** Batches changes, so that a burst produces one message instead of one per incident. */
const BATCH_DELAY_MS = 500;

/** Incident queries and user actions. */
export function createAlertService(deps: AlertServiceDeps) {
  return { ...alertReads(deps), ...alertChanges(deps) };
}

function alertReads({ database, entries, samples, bus, clock }: AlertServiceDeps) {
  return {
    list: (query: IncidentQuery) => findOpenIncidents(database, query),
    history: (query: IncidentHistoryQuery) => findClosedIncidents(database, query),
    /** @throws {AppError} NOT_FOUND */
    one: (id: string) => findIncident(database, entries, id, clock.wallMs()),
    recorded: () => findRecordedAlerts(database),
    noise: (days: number) => reportNoise(database, days, clock.wallMs()),
    backtest: (request: BacktestRequest) => backtest({ database, samples, clock }, request),

    /** Yields the changed incidents, or an empty list for other changes such as silences. */
    async *watch(signal: AbortSignal | undefined): AsyncGenerator<readonly string[], void> {
      for await (const events of bus.follow('alerts', signal)) {
        const ids = events.flatMap(({ what, id }) => (what === 'incident' ? [id] : []));
        yield [...new Set(ids)];
        await new Promise<void>((resolve) => clock.after(BATCH_DELAY_MS, resolve));
      }
    },
  };
}

function alertChanges({ database, entries, audit, bus, clock }: AlertServiceDeps) {
  /** @returns after the write; the bus informs the server that runs the engine */
  async function take(
    id: string,
    ack: Parameters<typeof requestAck>[2],
    { by, action, text }: { readonly by: Actor; readonly action: string; readonly text: string },
  ): Promise<void> {
    const atMs = clock.wallMs();
    const actor = by.user.name;
    const added = await database.transaction(async (sql) => {
      const title = await requestAck(sql, id, ack);
      if (title === undefined) {
        throw new AppError('NOT_FOUND', `Open alert ${id} not found.`);
      }
      await audit.record(sql, {
        by,
        action,
        target: `incident:${id}`,
        targetName: title,
        after: ack,
      });
      const event =
        ack === null
          ? ({ kind: 'released', text: 'unacknowledged' } as const)
          : ({ kind: 'acknowledged', text: ack.comment } as const);
      await addEvents(sql, [{ incidentId: id, atMs, actor, ...event }]);
      const words = `${text} alert ${id}: ${title}`;
      return entries.add(sql, [
        {
          atMs,
          kind: 'incident-taken',
          nodeId: null,
          actor,
          text: words,
          subject: incidentSubject(id),
        },
      ]);
    });
    for (const entry of added) bus.publish({ kind: 'timeline', entry });
    bus.publish({ kind: 'alerts', what: 'acknowledgement', id });
    bus.publish({ kind: 'alerts', what: 'incident', id });
  }

  return {
    /** @throws {AppError} NOT_FOUND for a resolved incident; INVALID for an end time in the past */
    async acknowledge({ id, untilMs, ...request }: AcknowledgeRequest, by: Actor): Promise<void> {
      const atMs = clock.wallMs();
      if (untilMs !== null && untilMs <= atMs) {
        throw new AppError('INVALID', 'The acknowledgement expiry is in the past.');
      }
      const comment = storable(request.comment);
      const ack = { by: by.user.name, atMs, comment, untilMs, isSticky: request.isSticky };
      await take(id, ack, { by, action: 'incident.acknowledge', text: 'acknowledged' });
    },

    /** @throws {AppError} NOT_FOUND for a resolved incident */
    unacknowledge: (id: string, by: Actor): Promise<void> =>
      take(id, null, { by, action: 'incident.unacknowledge', text: 'unacknowledged' }),

    /** @throws {AppError} NOT_FOUND */
    async note({ id, text }: NoteRequest, by: Actor): Promise<void> {
      const atMs = clock.wallMs();
      await database.transaction(async (sql) => {
        const rows = await findIncidentTitle(sql, BigInt(id));
        const [found] = rows;
        if (found === undefined) throw new AppError('NOT_FOUND', `Alert ${id} not found.`);
        const target = { target: `incident:${id}`, targetName: found.title };
        await audit.record(sql, { by, action: 'incident.note', ...target, after: { text } });
        const actor = by.user.name;
        await addEvents(sql, [{ incidentId: id, atMs, kind: 'note', actor, text }]);
      });
      bus.publish({ kind: 'alerts', what: 'incident', id });
    },
  };
}
