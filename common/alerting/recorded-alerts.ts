import type { IncidentRow } from './incident';

/** The alerts that an upgraded installation records without notifying anyone. */
export interface RecordedAlerts {
  /** Ending this silence enables their notifications. */
  readonly silenceId: string;
  readonly sinceMs: number;
  /** How many would have been notified. */
  readonly total: number;
  /** The newest five. */
  readonly rows: readonly IncidentRow[];
}
