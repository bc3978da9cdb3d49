import { parseAsString, parseAsStringLiteral } from 'nuqs/server';
import { type AvailabilityRow, REPORT_KINDS } from '@/common/monitoring/availability-report';

export const REPORT_PARAMS = {
  month: parseAsString.withDefault('current'),
  timeZone: parseAsString.withDefault('UTC'),
  kind: parseAsStringLiteral(REPORT_KINDS),
  search: parseAsString.withDefault(''),
};

export const KIND_LABELS: Readonly<Record<AvailabilityRow['kind'], string>> = {
  monitor: 'Monitors',
  role: 'Services',
  node: 'Nodes',
};

const MONTH_FORMAT = new Intl.DateTimeFormat('en', {
  month: 'long',
  year: 'numeric',
  timeZone: 'UTC',
});

/** `March 2026`. An invalid month stays as typed. */
export function monthLabel(month: string): string {
  return /^\d{4}-(?:0[1-9]|1[0-2])$/.test(month) ? MONTH_FORMAT.format(Date.parse(month)) : month;
}
