import type { IncidentRow } from '@/common/alerting/incident';
import { asCsv } from '@/common/base/csv';

const HEAD = ['number', 'title', 'worst', 'opened', 'closed', 'seconds', 'problems', 'told'];

/** RFC 4180 CSV with a header row and UTC times. */
export function historyAsCsv(rows: readonly IncidentRow[]): string {
  const time = (atMs: number | null) => (atMs === null ? null : new Date(atMs).toISOString());
  return asCsv([
    HEAD,
    ...rows.map(({ id, title, worst, openedMs, closedMs, subjects, toldMs }) => [
      id,
      title,
      worst,
      time(openedMs),
      time(closedMs),
      closedMs === null ? null : Math.round((closedMs - openedMs) / 1_000),
      subjects,
      time(toldMs),
    ]),
  ]);
}
