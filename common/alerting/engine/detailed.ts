import type { MessageIncident } from '../alert-message';

/** More than a recipient would read in one message. */
export const DETAILED_MAX = 100;

/** Keeps changes for the first incidents and only titles for the rest, to limit message size. */
export function detailed(incidents: readonly MessageIncident[]): readonly MessageIncident[] {
  return incidents.map((incident, place) => {
    const { changes, leftOut } = incident;
    if (place < DETAILED_MAX) return incident;
    return { ...incident, changes: [], leftOut: leftOut + changes.length };
  });
}
