import type { Condition } from '@/common/alerting/alert';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Incident } from '@/common/alerting/engine/incident';
import { withAdjustedTime } from '@/common/alerting/engine/notified';
import { isServerOutage } from '@/common/alerting/server-outage';
import { notificationStateOf } from '@/common/node/delivery/notification-state';
import { AGENT_NUMBERS } from '@/common/protocol/saved-alerts';
import type { FallbackLog } from './fallback-log-store';

/**
 * Filters an agent's log. It accepts notifications about its own nodes through existing channels,
 * server outages and node acknowledgements, but no other user decisions or future times.
 * @param saved the server's state of the same incidents
 */
export function trustedEntries(
  { told, nodeIds }: Pick<FallbackLog, 'told' | 'nodeIds'>,
  saved: SavedAlerts,
  nowMs: number,
): SavedAlerts {
  const past = (ms: number) => Math.min(ms, nowMs);
  const pastOrNull = (ms: number | null) => (ms === null ? null : past(ms));
  const known = new Map(saved.incidents.map((incident) => [incident.id, incident]));
  const channelIds = new Set(saved.channels.map(({ channelId }) => channelId));
  const own = notificationStateOf(
    told,
    (condition) => isServerOutage(condition) || isOf(condition, nodeIds),
  );
  const numberMax = AGENT_NUMBERS.first + AGENT_NUMBERS.count;
  return {
    lastNumber: 0,
    incidents: own.incidents
      .filter(({ id }) => known.has(id) || Number(id) < numberMax)
      .map((incident) => ({
        ...incident,
        ack: ackOf(incident, known.get(incident.id), nowMs),
        cause: known.get(incident.id)?.cause ?? incident.cause,
        openedMs: past(incident.openedMs),
        closedMs: pastOrNull(incident.closedMs),
        joinedMs: past(incident.joinedMs),
        waitingMs: pastOrNull(incident.waitingMs),
        subjects: incident.subjects.map(({ condition, changedMs, ...subject }) => ({
          ...subject,
          condition: { ...condition, sinceMs: past(condition.sinceMs) },
          changedMs: past(changedMs),
        })),
      })),
    told: own.told
      .filter(({ channelId }) => channelIds.has(channelId))
      .map((one) => ({
        ...one,
        lastMs: past(one.lastMs),
        subjects: Object.fromEntries(
          Object.entries(one.subjects).map(([key, each]) => [key, withAdjustedTime(each, past)]),
        ),
      })),
    channels: own.channels
      .filter(({ channelId }) => channelIds.has(channelId))
      .map(({ channelId, sentMs }) => ({ channelId, sentMs: sentMs.map(past) })),
    endedSilenceIds: own.endedSilenceIds,
  };
}

/** Accepts only a node's acknowledgement of its own incident, never one in a user's name. */
function ackOf({ ack, subjects }: Incident, known: Incident | undefined, nowMs: number) {
  if (known?.ack) return known.ack;
  const names = [...subjects, ...(known?.subjects ?? [])].map(
    ({ condition }) => condition.nodeName,
  );
  if (ack === null || names.some((name) => name !== ack.by)) return null;
  return { ...ack, atMs: Math.min(ack.atMs, nowMs) };
}

function isOf({ key, nodeId }: Condition, nodeIds: ReadonlySet<string>): boolean {
  if (nodeId === null || !nodeIds.has(nodeId)) return false;
  // A subject that moved to another incident has that incident's number as a suffix.
  return key.startsWith(`check:${nodeId}:`) || key.split(' ', 1)[0] === `node:${nodeId}`;
}
