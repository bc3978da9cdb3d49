import type { AlertEffects, SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { NotifiedIncident } from '@/common/alerting/engine/notified';

/**
 * Retention of resolved incidents after their last update, so that an older copy cannot reopen
 * them. A recovery may be sent hours late if its channel was down.
 */
const REMEMBERED_MS = 3_600_000;

/** Applies the effects of one evaluation to the saved state. */
export function applyEffects(
  saved: SavedAlerts,
  effects: Pick<AlertEffects, 'incidents' | 'told' | 'channels' | 'endedSilenceIds'>,
  nowMs: number,
): SavedAlerts {
  const changed = {
    lastNumber: saved.lastNumber,
    incidents: replaced(saved.incidents, effects.incidents, ({ id }) => id),
    told: replaced(saved.told, effects.told, notificationKey),
    channels: replaced(saved.channels, effects.channels, ({ channelId }) => channelId),
    endedSilenceIds: [...new Set([...saved.endedSilenceIds, ...effects.endedSilenceIds])],
  };
  return withoutExpired(changed, nowMs);
}

/** Removes the final incidents whose retention has ended. */
export function withoutExpired(saved: SavedAlerts, nowMs: number): SavedAlerts {
  const recent = new Set(
    saved.told
      .filter(({ lastMs }) => lastMs > nowMs - REMEMBERED_MS)
      .map(({ incidentId }) => incidentId),
  );
  const incidents = saved.incidents.filter(
    ({ id, isSettled, closedMs }) =>
      !isSettled || recent.has(id) || (closedMs ?? 0) > nowMs - REMEMBERED_MS,
  );
  const ids = new Set(incidents.map(({ id }) => id));
  return { ...saved, incidents, told: saved.told.filter(({ incidentId }) => ids.has(incidentId)) };
}

function notificationKey({ incidentId, channelId }: NotifiedIncident): string {
  return `${incidentId} ${channelId}`;
}

function replaced<Item>(
  before: readonly Item[],
  changed: readonly Item[],
  keyOf: (item: Item) => string,
): readonly Item[] {
  if (changed.length === 0) return before;
  return [...new Map([...before, ...changed].map((item) => [keyOf(item), item])).values()];
}
