import type { AlertMessage, MessageChange, MessageIncident } from '@/common/alerting/alert-message';
import { digestOf } from '@/common/base/digest';
import { grouped } from '@/common/base/grouped';
import type { Sql } from '@/server/db/database';
import { findFailingSubjects } from '../incidents/incident-store';
import { addDeliveries, mergeQueued, type QueuedDelivery } from './delivery-store';
import { changeKey, mergeMessages } from './late-message';

/** No agent can have sent a newer message sooner. */
const FRESH_MS = 5_000;
/** A node may never return. By then, the message says that it is delayed. */
const HOLD_MS_MAX = 3_600_000;

/** The whole alerts and the single changes of queued messages that must wait. */
export type Held = ReadonlySet<MessageIncident | MessageChange>;

interface QueuedPart {
  readonly incident: MessageIncident;
  /** Whether it is old enough to be outdated, and has not waited for too long. */
  readonly mayWait: boolean;
}

/**
 * The queued recoveries that may no longer be true: their subject fails again, or its node's status
 * is outdated. A fallback notifier may have notified of the relapse meanwhile.
 */
export async function findHeld(
  sql: Sql,
  waiting: readonly QueuedDelivery[],
  { nowMs, isCurrent }: { nowMs: number; isCurrent: (nodeId: string) => boolean },
): Promise<Held> {
  const parts = waiting.flatMap(({ message, createdMs }) => {
    const mayWait = nowMs - createdMs > FRESH_MS && nowMs - createdMs < HOLD_MS_MAX;
    return message.incidents.map((incident) => ({ incident, mayWait }));
  });
  const alerts = [...grouped(parts, ({ incident }) => incident.id)].filter(([, own]) =>
    own.some(({ incident, mayWait }) => mayWait && hasRecovery(incident)),
  );
  if (alerts.length === 0) return new Set();
  const ids = alerts.map(([id]) => id);
  const failing = grouped(await findFailingSubjects(sql, ids), ({ incidentId }) => incidentId);
  const held = alerts.flatMap(([id, own]): (MessageIncident | MessageChange)[] => {
    const failingKeys = new Set(failing.get(id)?.map(({ condition }) => changeKey(condition)));
    const isDoubtful = (change: MessageChange): boolean =>
      failingKeys.has(changeKey(change)) || (change.nodeId !== null && !isCurrent(change.nodeId));
    const doubtful = heldChanges(own, isDoubtful);
    const last = own.at(-1);
    if (last === undefined || last.incident.closedMs === null) return doubtful;
    const { severity, changes } = last.incident;
    const isReopened = last.mayWait && failingKeys.size > 0;
    if (severity !== 'ok' || (doubtful.length === 0 && !isReopened)) return [];
    // The closing message waits as a whole, and stays the last one.
    return [last.incident, ...doubtful.filter((change) => !changes.includes(change))];
  });
  return new Set(held);
}

function hasRecovery({ severity, changes }: MessageIncident): boolean {
  return severity === 'ok' || changes.some(({ to }) => to === 'ok');
}

/** Only a subject's latest change waits, and never a problem. */
function heldChanges(
  parts: readonly QueuedPart[],
  isDoubtful: (change: MessageChange) => boolean,
): MessageChange[] {
  const latest = new Map<string, { change: MessageChange; mayWait: boolean }>();
  for (const part of parts) {
    // An earlier closing message must not arrive after the one that reopens the alert.
    const mayWait = part.mayWait && (part.incident.closedMs === null || part === parts.at(-1));
    for (const change of part.incident.changes) latest.set(changeKey(change), { change, mayWait });
  }
  return [...latest.values()].flatMap(({ change, mayWait }) =>
    mayWait && change.to === 'ok' && isDoubtful(change) ? [change] : [],
  );
}

/** The alerts of a message, reduced to what must wait or to what can be sent. */
export function partOf(
  { incidents }: AlertMessage,
  held: Held,
  part: 'held' | 'sendable',
): MessageIncident[] {
  const isWanted = (one: MessageIncident | MessageChange) => held.has(one) === (part === 'held');
  return incidents.flatMap((incident) => {
    if (!incident.changes.some((one) => held.has(one))) return isWanted(incident) ? [incident] : [];
    const changes = incident.changes.filter(isWanted);
    return changes.length > 0 ? [{ ...incident, changes }] : [];
  });
}

/**
 * Moves the held parts of messages to the end of the queue, in their order, so that the rest can be sent.
 * @param deliveries each has a held part, and the first also has a sendable one
 */
export async function separateHeld(
  sql: Sql,
  channel: { readonly id: string; readonly name: string },
  deliveries: readonly QueuedDelivery[],
  held: Held,
): Promise<void> {
  const reduced = (message: AlertMessage, part: 'held' | 'sendable'): AlertMessage =>
    mergeMessages([{ ...message, incidents: partOf(message, held, part) }])[0] ?? message;
  const emptied = deliveries.filter(
    ({ message }) => partOf(message, held, 'sendable').length === 0,
  );
  for (const [at, delivery] of deliveries.entries()) {
    const { id, message, createdMs } = delivery;
    if (!emptied.includes(delivery)) {
      const ids = [id, ...(at === 0 ? emptied.map((one) => one.id) : [])];
      await mergeQueued(sql, { ids, into: id, nowMs: createdMs }, reduced(message, 'sendable'));
    }
    const part = reduced(message, 'held');
    // A message can be split twice, and the queue ignores an ID that it already has.
    const own = { ...part, id: digestOf(JSON.stringify(part)), leftOut: 0, createdMs };
    const names = new Map([[channel.id, channel.name]]);
    await addDeliveries(sql, [{ channelId: channel.id, message: own }], names);
  }
}
