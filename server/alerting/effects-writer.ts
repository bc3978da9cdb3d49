import type {
  AlertEffects,
  IncidentLine,
  OutgoingMessage,
} from '@/common/alerting/engine/alert-effects';
import type { Incident } from '@/common/alerting/engine/incident';
import { suppressionText, withheldBy } from '@/common/alerting/engine/suppression';
import { NOT_NOTIFIED } from '@/common/alerting/incident';
import { notificationText } from '@/common/alerting/notification-text';
import type { Clock } from '@/common/base/clock';
import type { Database, Sql } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import { incidentSubject } from '@/server/platform/timeline/subjects';
import type { NewEntry, TimelineStore } from '@/server/platform/timeline/timeline-store';
import { utcText } from '@/server/platform/utc-text';
import { listChannels } from './channels/channel-store';
import { addDeliveries } from './channels/delivery-store';
import { type AckRequest, completeAcks } from './incidents/ack-store';
import { addEvents, type NewEvent } from './incidents/event-store';
import {
  type IncidentColumns,
  IncidentRecord,
  type MemberRow,
  type Suppressions,
} from './incidents/incident-record';
import {
  deleteMembers,
  findUnnotified,
  writeIncidents,
  writeMembers,
  writeNotified,
} from './incidents/incident-store';
import { withheldNotification } from './incidents/notification-queries';
import { withRelated } from './incidents/related-changes';
import { endSilences } from './silences/silence-store';

export interface EffectsWriterDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly bus: Bus;
  readonly clock: Clock;
  /** Only the claim holder writes. */
  readonly claim: Claim;
}

/** The context of an evaluation. */
interface Moment {
  /** Acknowledgements that the engine has processed. */
  readonly acks: readonly AckRequest[];
  readonly holds: Suppressions;
}

/** Rows per statement, to limit how long the connection is held. */
const MEMBERS_AT_ONCE = 500;

/** Commits an evaluation's notification log and messages atomically. */
export class EffectsWriter {
  readonly #deps: EffectsWriterDeps;
  readonly #record: IncidentRecord;
  /** Until when each incident is withheld from each channel, as recorded in its activity. */
  readonly #withheldMs = new Map<string, number>();

  constructor(deps: EffectsWriterDeps, saved: readonly Incident[]) {
    this.#deps = deps;
    this.#record = new IncidentRecord(saved);
  }

  async write(effects: AlertEffects, { acks, holds }: Moment): Promise<void> {
    const { database, claim, entries, bus } = this.#deps;
    const find = (id: string) =>
      effects.incidents.find((one) => one.id === id) ?? this.#record.find(id);
    const messages: OutgoingMessage[] = [];
    for (const { channelId, message } of effects.messages) {
      messages.push({ channelId, message: await withRelated(message, this.#deps, find) });
    }
    const timeline = timelineOf(effects.history, find);
    const { members, incidents, departed } = this.#record.changes(effects.incidents, holds);
    if (isNothing(effects) && acks.length === 0 && incidents.length === 0) return;
    const unnotified = await this.#unnotifiedEvents(effects);
    // Safe to write early, because recovery re-evaluates the subjects.
    for (let from = 0; from < members.length; from += MEMBERS_AT_ONCE) {
      await database.transaction(async (sql) => {
        await claim.assertHeld(sql);
        await writeMembers(sql, members.slice(from, from + MEMBERS_AT_ONCE));
      });
    }
    const names = await this.#channelNames(effects.history.flatMap((line) => line.channelId ?? []));
    const withheld = await this.#withheldEvents(members);
    const added = await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await completeAcks(sql, acks);
      await deleteMembers(sql, departed);
      await writeIncidents(sql, incidents);
      await writeNotified(sql, effects);
      await addDeliveries(sql, messages, names);
      await this.#writeHistory(sql, withoutDone(effects, acks), names);
      await addEvents(sql, [...withheld, ...unnotified]);
      return entries.add(sql, timeline);
    });
    for (const entry of added) bus.publish({ kind: 'timeline', entry });
    this.#publish(incidents, effects);
    // Node pages show whether a node is unreachable.
    for (const { key, nodeId } of members)
      if (key.startsWith('node:')) bus.publish({ kind: 'node', nodeId });
  }

  async #writeHistory(
    sql: Sql,
    { history, endedSilenceIds }: AlertEffects,
    names: ReadonlyMap<string, string>,
  ): Promise<void> {
    await endSilences(sql, endedSilenceIds, this.#deps.clock.wallMs());
    await addEvents(
      sql,
      history.map(({ channelId, text, ...line }) => {
        const channel = channelId === null ? undefined : (names.get(channelId) ?? channelId);
        const words = channel === undefined ? text : `queued for ${channel}: ${text}`;
        return { ...line, actor: 'server', text: words };
      }),
    );
  }

  /** Explains the delay later on, also for a problem that ends before its digest. */
  async #withheldEvents(members: readonly MemberRow[]): Promise<readonly NewEvent[]> {
    const atMs = this.#deps.clock.wallMs();
    for (const [key, untilMs] of this.#withheldMs) if (untilMs < atMs) this.#withheldMs.delete(key);
    const fresh = members.flatMap(({ incidentId, hold }) =>
      withheldBy(hold).flatMap((limit) => {
        const key = `${incidentId} ${limit.channelId}`;
        if (this.#withheldMs.get(key) === limit.untilMs) return [];
        this.#withheldMs.set(key, limit.untilMs);
        return { incidentId, limit };
      }),
    );
    const names = await this.#channelNames(fresh.map(({ limit }) => limit.channelId));
    return fresh.map(({ incidentId, limit }) => {
      const name = names.get(limit.channelId) ?? limit.channelId;
      const text = notificationText(withheldNotification(limit, name));
      return { incidentId, atMs, kind: 'changed', actor: 'server', text };
    });
  }

  /** A recovery clears the suppression, which is the only record of why nobody was notified. */
  async #unnotifiedEvents({ history, told }: AlertEffects): Promise<readonly NewEvent[]> {
    const closed = history
      .filter(({ kind }) => kind === 'closed')
      .map(({ incidentId }) => incidentId)
      .filter((id) => told.every(({ incidentId }) => incidentId !== id));
    if (closed.length === 0) return [];
    const atMs = this.#deps.clock.wallMs();
    return (await findUnnotified(this.#deps.database, closed)).flatMap(({ incidentId, hold }) => {
      // A digest may still report it.
      if (withheldBy(hold).length > 0) return [];
      const reason =
        hold.by === 'gathering'
          ? 'it ended before its notification was due'
          : suppressionText(hold, utcText);
      return { incidentId, atMs, kind: 'changed', actor: 'server', text: NOT_NOTIFIED + reason };
    });
  }

  async #channelNames(wantedIds: readonly string[]): Promise<ReadonlyMap<string, string>> {
    if (wantedIds.length === 0) return new Map();
    const channels = await listChannels(this.#deps.database);
    return new Map(channels.map(({ id, name }) => [id, name]));
  }

  #publish(incidents: readonly IncidentColumns[], { endedSilenceIds }: AlertEffects): void {
    const { bus } = this.#deps;
    for (const { id } of incidents) bus.publish({ kind: 'alerts', what: 'incident', id });
    for (const id of endedSilenceIds) bus.publish({ kind: 'alerts', what: 'settings', id });
  }
}

/** User actions are already recorded by the service that handles them. */
function withoutDone(effects: AlertEffects, acks: readonly AckRequest[]): AlertEffects {
  const givenBack = new Set(acks.filter(({ ack }) => ack === null).map((one) => one.incidentId));
  const history = effects.history.filter(
    ({ kind, incidentId }) =>
      kind !== 'acknowledged' && !(kind === 'released' && givenBack.has(incidentId)),
  );
  return { ...effects, history };
}

function isNothing({ messages, incidents, told, history, endedSilenceIds }: AlertEffects): boolean {
  return [messages, incidents, told, history, endedSilenceIds].every(({ length }) => length === 0);
}

const KINDS = { opened: 'incident-opened', closed: 'incident-closed' } as const;

/** The incident events that belong in the timeline. */
function timelineOf(
  history: readonly IncidentLine[],
  find: (id: string) => Incident | undefined,
): NewEntry[] {
  return history.flatMap(({ incidentId, kind, atMs }) => {
    const incident = find(incidentId);
    if ((kind !== 'opened' && kind !== 'closed') || incident === undefined) return [];
    // Removed nodes get no timeline entries.
    const nodeIds = new Set(
      incident.subjects.map(({ condition, isGone }) => (isGone ? null : condition.nodeId)),
    );
    const [nodeId = null] = nodeIds.size === 1 ? nodeIds : [];
    const text = `alert ${incidentId} ${verbOf(kind, incident, atMs)}: ${incident.title}`;
    return [
      {
        atMs,
        kind: KINDS[kind],
        nodeId,
        actor: 'server',
        text,
        subject: incidentSubject(incidentId),
      },
    ];
  });
}

function verbOf(kind: keyof typeof KINDS, { openedMs, subjects }: Incident, atMs: number): string {
  if (kind === 'opened') return atMs > openedMs ? 'reopened' : 'began';
  return subjects.some(({ isGone }) => isGone) ? 'closed without a recovery' : 'resolved';
}
