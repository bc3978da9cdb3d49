import type { AlertMessage, MessageIncident } from '@/common/alerting/alert-message';
import { grouped } from '@/common/base/grouped';
import type { Sql } from '@/server/db/database';
import { findFailingSubjects } from '../incidents/incident-store';
import { addDeliveries, mergeQueued, type QueuedDelivery } from './delivery-store';
import { changeKey, mergeMessages } from './late-message';

/** No agent can have sent a newer message sooner. */
const FRESH_MS = 5_000;
/** A node may never return. By then, the message says that it is delayed. */
const HOLD_MS_MAX = 3_600_000;

/**
 * The alerts whose queued recovery may no longer be true: its subject fails again, or its node's
 * status is outdated. A fallback notifier may have notified of the relapse meanwhile.
 */
export async function findHeldAlerts(
  sql: Sql,
  waiting: readonly QueuedDelivery[],
  { nowMs, isCurrent }: { nowMs: number; isCurrent: (nodeId: string) => boolean },
): Promise<ReadonlySet<string>> {
  const latest = new Map<string, { incident: MessageIncident; ageMs: number }>();
  for (const { message, createdMs } of waiting)
    for (const incident of message.incidents)
      latest.set(incident.id, { incident, ageMs: nowMs - createdMs });
  const recoveries = [...latest.values()]
    .filter(({ ageMs }) => ageMs > FRESH_MS && ageMs < HOLD_MS_MAX)
    .map(({ incident }) => incident)
    .filter(isRecovery);
  if (recoveries.length === 0) return new Set();
  const idsOf = (incidents: readonly MessageIncident[]): string[] => incidents.map(({ id }) => id);
  const failing = grouped(
    await findFailingSubjects(sql, idsOf(recoveries)),
    ({ incidentId }) => incidentId,
  );
  const held = recoveries.filter(({ id, closedMs, changes }) => {
    const keys = new Set(failing.get(id)?.map(({ condition }) => changeKey(condition)));
    if (closedMs !== null && keys.size > 0) return true;
    return changes.some(
      (change) =>
        keys.has(changeKey(change)) || (change.nodeId !== null && !isCurrent(change.nodeId)),
    );
  });
  return new Set(idsOf(held));
}

/** It ends the alert, or reports only that some of its subjects have recovered. */
function isRecovery({ closedMs, severity, changes }: MessageIncident): boolean {
  if (closedMs !== null) return severity === 'ok';
  return changes.length > 0 && changes.every(({ to }) => to === 'ok');
}

/** Moves the held alerts of a message into one of their own, so that the others can be sent. */
export async function separateHeldAlerts(
  sql: Sql,
  channel: { readonly id: string; readonly name: string },
  { id, message, createdMs }: QueuedDelivery,
  held: ReadonlySet<string>,
): Promise<void> {
  const part = (isHeld: boolean): AlertMessage => {
    const incidents = message.incidents.filter((one) => held.has(one.id) === isHeld);
    return mergeMessages([{ ...message, incidents }])[0] ?? message;
  };
  await mergeQueued(sql, { ids: [id], into: id, nowMs: createdMs }, part(false));
  const own = { ...part(true), id: `${message.id}-held`, leftOut: 0, createdMs };
  await addDeliveries(
    sql,
    [{ channelId: channel.id, message: own }],
    new Map([[channel.id, channel.name]]),
  );
}
