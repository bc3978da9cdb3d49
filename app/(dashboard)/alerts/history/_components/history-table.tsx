import Link from 'next/link';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import type { IncidentPage } from '@/common/alerting/incident';
import { formatCount, formatSeconds } from '@/common/base/format';
import { SeverityStatus } from '../../_components/severity-status';

/** Past alerts with severity and duration. */
export function HistoryTable({ page }: { readonly page: IncidentPage }) {
  return (
    <Table
      caption="Alert history"
      rowCount={page.total + 1}
      className="cards-on-phones rounded-lg [&_tbody_tr:last-child>*]:border-b-0"
    >
      <thead>
        <tr>
          <Th>Severity</Th>
          <Th>Alert</Th>
          <Th numeric>Problems</Th>
          <Th>Duration</Th>
          <Th>Ended</Th>
          <Th numeric>ID</Th>
        </tr>
      </thead>
      <tbody>
        {page.rows.map(({ id, title, worst, subjects, openedMs, closedMs, toldMs, isGone }) => (
          <tr key={id} className="hover:bg-hover/60">
            <Td className="w-28">
              <SeverityStatus severity={worst} />
            </Td>
            <RowTh>
              <Link
                href={`/alerts/${id}`}
                prefetch={false}
                className="touch-target rounded-sm font-medium hover:underline [overflow-wrap:anywhere]"
              >
                {title}
              </Link>
              {isGone && <span className="text-small text-ink-3"> closed without a recovery</span>}
              {toldMs === null && (
                <span className="text-small text-ink-3"> no notifications sent</span>
              )}
            </RowTh>
            <Td numeric label="Problems" className="text-ink-2">
              {formatCount(subjects)}
            </Td>
            <Td label="Duration" className="whitespace-nowrap text-ink-2">
              {closedMs !== null && formatSeconds((closedMs - openedMs) / 1_000)}
            </Td>
            <Td label="Ended" className="whitespace-nowrap text-ink-2">
              {closedMs !== null && <RelativeTime atMs={closedMs} />}
            </Td>
            <Td numeric label="ID" className="text-ink-3">
              {id}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
