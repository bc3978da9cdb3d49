import type { Condition, Severity } from '../alert';
import type { Acknowledgement } from '../silence';

/** A numbered group of related problems. */
export interface Incident {
  /** `42` */
  readonly id: string;
  /** Grouping keys from `causesOf`: `node:lan`, `role:web.shop check:http.shop`. */
  readonly cause: string;
  /** `12 nodes of lan are down`; in the past tense once resolved. */
  readonly title: string;
  /** Highest firing severity. */
  readonly severity: Severity | 'ok';
  readonly openedMs: number;
  /**
   * When the last subject recovered; null while firing. A quick recurrence reopens the incident.
   */
  readonly closedMs: number | null;
  /** Whether the incident is final, so it need not be restored after a restart. */
  readonly isSettled: boolean;
  readonly ack: Acknowledgement | null;
  /** When the last subject was added. */
  readonly joinedMs: number;
  /** Since when the incident has been unhandled. Escalation delays start here. */
  readonly waitingMs: number | null;
  /** Every subject that has fired in this incident, with its current state. */
  readonly subjects: readonly IncidentSubject[];
}

export interface IncidentSubject {
  readonly condition: Condition;
  /** When the engine observed this state, by its own clock. */
  readonly changedMs: number;
  /** Peak severity. */
  readonly worst: Severity;
  /** No longer monitored, so the problem ended without a recovery. */
  readonly isGone: boolean;
}
