import type { MessageIncident } from '../alert-message';

/** More at once than people read. */
export const DETAILED_MAX = 100;

/** The first of them with what changed, the rest by their titles: so that a message that has them all stays small. */
export function detailed(incidents: readonly MessageIncident[]): readonly MessageIncident[] {
  return incidents.map((incident, place) => {
    const { changes, leftOut } = incident;
    if (place < DETAILED_MAX) return incident;
    return { ...incident, changes: [], leftOut: leftOut + changes.length };
  });
}
