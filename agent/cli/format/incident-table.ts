import type { IncidentRow } from '@/common/alerting/incident';
import { formatAgo, formatDuration } from '@/common/base/duration';
import { withHandling } from '@/common/base/health';
import { withStandardNames } from '@/common/base/standard-names';
import { systemClock } from '@/common/node/system-clock';
import type { Incidents } from '../alert-client';
import type { Output, Paint } from '../output';

const PAINTS: Readonly<Record<IncidentRow['severity'], Paint>> = {
  critical: 'red',
  warning: 'yellow',
  unknown: 'cyan',
  ok: 'green',
};

export async function showIncidents(
  { rows, total }: Incidents,
  out: Output,
  { isJson, none }: { readonly isJson: boolean; readonly none: string },
): Promise<void> {
  if (total > rows.length) out.error(`Showing ${rows.length} of ${total}.`);
  if (isJson) return out.json(withStandardNames(rows, ['*.standing', '*.toldMs', '*.held']));
  if (rows.length === 0) return out.line(none);
  const nowMs = systemClock.wallMs();
  await out.table({
    columns: [
      { title: '#', align: 'right' },
      { title: 'severity' },
      { title: 'started' },
      { title: 'duration', align: 'right' },
      { title: 'summary', flexible: true },
      { title: 'handled by', flexible: true },
      { title: 'delivery' },
    ],
    rows: rows.map(({ id, severity, worst, openedMs, closedMs, title, ack, held, ...row }) => [
      id,
      out.paint(
        row.isGone || row.handling ? 'dim' : PAINTS[severity],
        severity === 'ok' ? `was ${worst}` : withHandling(severity, row.handling),
      ),
      formatAgo(openedMs, nowMs),
      formatDuration((closedMs ?? nowMs) - openedMs),
      title,
      ack?.by ?? held,
      [...new Set(row.notifications?.map(({ state }) => state))].join(', '),
    ]),
  });
}
