import type { Condition } from '@/common/alerting/alert';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { NotifiedIncident } from '@/common/alerting/engine/notified';
import { grouped } from '@/common/base/grouped';

const TEXT_CHARACTERS_MAX = 200;

/**
 * The notification state of some subjects.
 * @param bytesMax the size limit; newer incidents have priority
 */
export function notificationStateOf(
  saved: SavedAlerts,
  isSelected: (condition: Condition, incidentId: string) => boolean,
  bytesMax = Number.POSITIVE_INFINITY,
): SavedAlerts {
  const notified = grouped(saved.told, ({ incidentId }) => incidentId);
  let bytes = bytesOf(saved.channels);
  const parts = saved.incidents.toReversed().flatMap((incident) => {
    const subjects = incident.subjects
      .filter(({ condition }) => isSelected(condition, incident.id))
      .map((subject) => ({ ...subject, condition: brief(subject.condition) }));
    const keys = new Set(subjects.map(({ condition }) => condition.key));
    const known = (notified.get(incident.id) ?? []).flatMap((one) => notifiedOf(one, keys));
    const part = { incident: { ...incident, subjects }, told: known };
    const size = subjects.length === 0 ? 0 : bytesOf(part);
    if (size === 0 || bytes + size > bytesMax) return [];
    bytes += size;
    return [part];
  });
  return {
    ...saved,
    incidents: parts.map(({ incident }) => incident),
    told: parts.flatMap((part) => part.told),
  };
}

/** Restricted to these subjects. */
function notifiedOf(
  notified: NotifiedIncident,
  keys: ReadonlySet<string>,
): readonly NotifiedIncident[] {
  const subjects = Object.entries(notified.subjects).filter(([key]) => keys.has(key));
  return subjects.length === 0 ? [] : [{ ...notified, subjects: Object.fromEntries(subjects) }];
}

/** The encoded size in a frame. */
export function bytesOf(part: unknown): number {
  return Buffer.byteLength(JSON.stringify(part));
}

function brief(condition: Condition): Condition {
  return { ...condition, text: condition.text.slice(0, TEXT_CHARACTERS_MAX) };
}
