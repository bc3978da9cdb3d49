import { asCsv } from '@/common/base/csv';
import type { CheckRow } from '@/common/monitoring/check-view';

const HEAD = ['node_id', 'node', 'check', 'pack', 'state', 'since', 'last_report', 'output'];

/** RFC 4180 CSV with a header row and UTC times. */
export function checksAsCsv(rows: readonly CheckRow[]): string {
  const time = (atMs: number | null) => (atMs === null ? null : new Date(atMs).toISOString());
  return asCsv([
    HEAD,
    ...rows.map((row) => [
      row.nodeId,
      row.nodeName,
      row.check,
      row.pack,
      row.applies ? row.state : 'does not apply',
      time(row.sinceMs),
      time(row.lastReportMs),
      row.applies ? row.output : row.reason,
    ]),
  ]);
}
