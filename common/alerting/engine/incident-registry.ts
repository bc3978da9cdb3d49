import type { SavedAlerts } from './alert-effects';
import { causesOf, joinCauses, splitCauses } from './cause';
import { OpenIncident, type Subject } from './open-incident';

/** A problem with the same cause joins an incident within this time of the last addition. */
const JOIN_MS = 300_000;

/** A problem that recurs within this time of resolution reopens its incident. */
const REOPEN_MS = 300_000;

/** Tracks incidents that are not final and assigns new problems to them. */
export class IncidentRegistry {
  readonly #newId: () => string;
  readonly #incidents = new Map<string, OpenIncident>();
  /** The newest incident per cause. */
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
   * Assigns a new problem to an incident.
   * @param needed the failing dependency role, or null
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

  /** @returns the incidents that became final, which are removed from the registry */
  finalize(nowMs: number, isOwed: (incident: OpenIncident) => boolean): readonly OpenIncident[] {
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

  /** When the next incident can become final. Pending notifications are scheduled separately. */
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

/** A sticky acknowledgement must not hide new problems. */
function isJoinable(incident: OpenIncident | undefined, nowMs: number): incident is OpenIncident {
  return (
    incident !== undefined && nowMs - incident.joinedMs < JOIN_MS && incident.ack?.isSticky !== true
  );
}
