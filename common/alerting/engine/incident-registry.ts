import type { SavedAlerts } from './alert-effects';
import { causesOf, joinCauses, splitCauses } from './cause';
import { OpenIncident, type Subject } from './open-incident';

/** What has the same cause and comes within this time of the last one belongs together. */
const JOIN_MS = 300_000;

/** So long after all was well an incident opens again, rather than a new one, when something comes back. */
const REOPEN_MS = 300_000;

/** Incidents that are not settled, and which of them something new belongs to. */
export class IncidentRegistry {
  readonly #newId: () => string;
  readonly #incidents = new Map<string, OpenIncident>();
  /** The newest of each cause. */
  readonly #newest = new Map<string, OpenIncident>();

  constructor(saved: SavedAlerts | undefined, newId?: () => string) {
    let number = saved?.lastNumber ?? 0;
    this.#newId = newId ?? (() => String(++number));
    for (const incident of saved?.incidents ?? []) {
      if (!incident.isSettled) this.#add(OpenIncident.from(incident));
    }
    for (const notified of saved?.told ?? []) this.find(notified.incidentId)?.restore(notified);
  }

  all(): Iterable<OpenIncident> {
    return this.#incidents.values();
  }

  find(incidentId: string): OpenIncident | undefined {
    return this.#incidents.get(incidentId);
  }

  /**
   * Something is wrong that belongs to no incident yet.
   * @param needed the role that explains it; null for none
   */
  join(subject: Subject, needed: string | null, nowMs: number): void {
    const causes = causesOf(subject.condition, needed);
    const incident =
      causes.map((cause) => this.#newest.get(cause)).find((one) => isJoinable(one, nowMs)) ??
      this.#add(new OpenIncident(this.#newId(), joinCauses(causes), nowMs));
    incident.joinedMs = nowMs;
    subject.incident = incident;
    incident.change(subject);
    incident.worsen();
  }

  /** @returns those of which nothing more can come; they are let go */
  settle(nowMs: number, isOwed: (incident: OpenIncident) => boolean): readonly OpenIncident[] {
    const settled = [...this.#incidents.values()].filter(
      (incident) =>
        incident.closedMs !== null && incident.closedMs + REOPEN_MS <= nowMs && !isOwed(incident),
    );
    for (const incident of settled) {
      this.#incidents.delete(incident.id);
      for (const cause of splitCauses(incident.cause)) {
        if (this.#newest.get(cause) === incident) this.#newest.delete(cause);
      }
    }
    return settled;
  }

  /** When the next one may be settled; what is owed to somebody waits for another reason. */
  nextMs(nowMs: number): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { closedMs } of this.#incidents.values()) {
      const settledMs = (closedMs ?? Number.POSITIVE_INFINITY) + REOPEN_MS;
      if (settledMs > nowMs) nextMs = Math.min(nextMs, settledMs);
    }
    return nextMs;
  }

  #add(incident: OpenIncident): OpenIncident {
    this.#incidents.set(incident.id, incident);
    for (const cause of splitCauses(incident.cause)) {
      const newest = this.#newest.get(cause);
      if (newest === undefined || newest.joinedMs <= incident.joinedMs) {
        this.#newest.set(cause, incident);
      }
    }
    return incident;
  }
}

/** What somebody has taken for as long as it lasts must not swallow what is new. */
function isJoinable(incident: OpenIncident | undefined, nowMs: number): incident is OpenIncident {
  return (
    incident !== undefined && nowMs - incident.joinedMs < JOIN_MS && incident.ack?.isSticky !== true
  );
}
