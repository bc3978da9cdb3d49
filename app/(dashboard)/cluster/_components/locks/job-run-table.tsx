import { CalendarClock } from 'lucide-react';
import type { ReactElement } from 'react';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { Status, type StatusKind } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import type { ZoneJobRun } from '@/common/fleet/zone-locks';
import { HolderLink } from './holder-link';

/** The exit code is not recorded, so a finished run is not shown as OK. */
const STATUSES: Readonly<Record<ZoneJobRun['state'], { kind: StatusKind; word: string }>> = {
  running: { kind: 'ok', word: 'Running' },
  finished: { kind: 'pending', word: 'Ended' },
  'no-result': { kind: 'unknown', word: 'Interrupted or unreachable' },
};

export function JobRunTable({ runs }: { readonly runs: readonly ZoneJobRun[] }): ReactElement {
  if (runs.length === 0) {
    return (
      <EmptyState icon={CalendarClock} title="No zone job has run">
        A <code>cron-job</code> rule with <code>once_per_zone: true</code> runs on one host per
        scheduled time. Its runs appear here.
      </EmptyState>
    );
  }
  return (
    <Table caption="Zone jobs" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
      <TableHead columns={['Job', 'Scheduled (host time)', 'Run by', 'Status']} />
      <tbody>
        {runs.map((run) => (
          <tr key={`${run.job} ${run.period}`} className="[overflow-wrap:anywhere]">
            <RowTh className="font-mono font-medium">{run.job}</RowTh>
            <Td label="Scheduled (host time)" className="tabular-nums">
              {run.period.replace('T', ' ')}
            </Td>
            <Td label="Run by">
              <HolderLink holder={run} />
            </Td>
            <Td label="Status">
              <Status {...STATUSES[run.state]} />
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
