import type { Condition, Severity } from '../alert';
import type { Acknowledgement } from '../silence';

/** What went wrong together, under a number that people can say. */
export interface Incident {
  /** `42` */
  readonly id: string;
  /** What its subjects may have in common, see `causesOf`: `node:lan`, `role:web.shop check:http.shop` */
  readonly cause: string;
  /** `12 nodes of lan are down`; once all is well, what was wrong. */
  readonly title: string;
  /** The worst that is open. */
  readonly severity: Severity | 'ok';
  readonly openedMs: number;
  /** When the last of it was well; null while something is wrong. It opens again if that comes back soon. */
  readonly closedMs: number | null;
  /** Nothing more can come of it: it need not be handed back after a restart. */
  readonly isSettled: boolean;
  readonly ack: Acknowledgement | null;
  /** When the last subject was added. */
  readonly joinedMs: number;
  /** Since when somebody should see to it and nobody does; escalation counts from here. */
  readonly waitingMs: number | null;
  /** All that was ever wrong in it, as it stands now. */
  readonly subjects: readonly IncidentSubject[];
}

export interface IncidentSubject {
  readonly condition: Condition;
  /** When the engine learned that it stands so, by the engine's time. */
  readonly changedMs: number;
  /** How bad it ever was. */
  readonly worst: Severity;
  /** Nobody watches it any more, so that it has ended without being well. */
  readonly isGone: boolean;
}
