import { INCIDENT_STATUSES, type IncidentStatus } from '@/common/alerting/alert-query';
import type { IncidentRow } from '@/common/alerting/incident';

export const STATUS_LABELS: Readonly<Record<IncidentStatus, string>> = {
  'needs-you': 'Needs attention',
  acknowledged: 'Acknowledged',
  held: 'Suppressed',
};

/** Groups rows by status, preserving order and omitting empty groups. */
export function byStatus(rows: readonly IncidentRow[]) {
  return INCIDENT_STATUSES.map((status) => ({
    standing: status,
    rows: rows.filter((row) => row.standing === status),
  })).filter((part) => part.rows.length > 0);
}

/** Number of an incident's subjects that are still failing: `1 of 3`, `12`. */
export function openText({ open, subjects }: Pick<IncidentRow, 'open' | 'subjects'>): string {
  return open === subjects ? String(open) : `${open} of ${subjects}`;
}
