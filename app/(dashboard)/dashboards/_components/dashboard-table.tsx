import { ChartLine } from 'lucide-react';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { Disclosure } from '@/app/_components/ui/disclosure';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { formatCount, formatPlural } from '@/common/base/format';
import type { DashboardList, DashboardRow } from '@/common/metrics/dashboard-view';
import { isInUse } from '@/common/metrics/dashboard-view';
import { MetricTabs } from './metric-tabs';
import { NewDashboard } from './new-dashboard';

interface DashboardTableProps {
  readonly list: DashboardList;
  readonly mayEdit: boolean;
}

/** All dashboards: custom first, then those from packs. */
export function DashboardTable({ list, mayEdit }: DashboardTableProps) {
  const { dashboards, faults } = list;
  const used = dashboards.filter(isInUse);
  const unused = dashboards.filter((row) => !isInUse(row));
  return (
    <>
      <PageHeader
        title="Metrics"
        actions={mayEdit && <NewDashboard usedNames={dashboards.map(({ id }) => id)} />}
      />
      <MetricTabs />
      {faults.map((fault) => (
        <p key={fault} role="alert" className="text-critical [overflow-wrap:anywhere]">
          {fault}
        </p>
      ))}
      <div className="rounded-lg border border-line bg-surface">
        {used.length === 0 ? (
          <EmptyState icon={ChartLine} title="No dashboards yet">
            Pack dashboards appear with an agent’s first report, a few seconds after it joins.
          </EmptyState>
        ) : (
          <Rows caption="Dashboards" dashboards={used} />
        )}
      </div>
      {unused.length > 0 && (
        <Disclosure
          summary={`${formatPlural(unused.length, 'pack dashboard')} without matching nodes`}
        >
          <Rows caption="Without matching nodes" dashboards={unused} />
        </Disclosure>
      )}
    </>
  );
}

function Rows({
  caption,
  dashboards,
}: {
  caption: string;
  dashboards: readonly DashboardRow[];
}): ReactElement {
  return (
    <Table
      caption={caption}
      className="max-sm:[&_tr>:nth-child(2)]:hidden max-sm:[&_tr>:nth-child(n+4)]:hidden [&_tbody_tr:last-child>*]:border-b-0"
    >
      <thead>
        <tr>
          <Th>Dashboard</Th>
          <Th>Groups</Th>
          <Th numeric>Matching nodes</Th>
          <Th numeric>Panels</Th>
          <Th>Source</Th>
        </tr>
      </thead>
      <tbody>
        {dashboards.map((row) => (
          <Row key={row.id} row={row} />
        ))}
      </tbody>
    </Table>
  );
}

function Row({ row: { id, title, group, nodeCount, panelCount, pack } }: { row: DashboardRow }) {
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className="font-medium">
        <Link
          href={`/dashboards/${id}`}
          prefetch={false}
          className="touch-target font-medium hover:underline"
        >
          {title}
        </Link>
      </RowTh>
      <Td className="font-mono text-small text-ink-2">
        {group === '' ? <span className="font-sans text-ink-3">all groups</span> : group}
      </Td>
      <Td numeric className={nodeCount === 0 ? 'text-ink-3' : ''}>
        {formatCount(nodeCount)}
      </Td>
      <Td numeric>{formatCount(panelCount)}</Td>
      <Td className="text-ink-2">
        {pack === null ? (
          'this server'
        ) : (
          <Link href={`/packs/${pack}`} prefetch={false} className="hover:underline">
            pack {pack}
          </Link>
        )}
      </Td>
    </tr>
  );
}
