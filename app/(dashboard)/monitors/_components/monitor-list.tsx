'use client';

import { Activity, Plus } from 'lucide-react';
import Link from 'next/link';
import { parseAsStringLiteral, useQueryStates } from 'nuqs';
import { Button } from '@/app/_components/ui/button';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { HeartbeatBar } from '@/app/_components/ui/heartbeat-bar';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useMayEdit } from '@/app/_lib/role';
import { rankOf } from '@/common/base/check-counts';
import { formatMs, NOT_KNOWN } from '@/common/base/format';
import { availablePercent, percentText } from '@/common/monitoring/availability';
import type { MonitorRow } from '@/common/monitoring/monitor-view';
import { ReportLinks } from '../../status-page/_components/report-links';
import { MonitorDialog } from './monitor-dialog';
import { MONITOR_TYPES, targetText } from './monitor-form';
import { MonitorState } from './monitor-status';
import { useMonitors } from './use-monitors';

interface MonitorListProps {
  readonly first: readonly MonitorRow[];
}

const PARAMS = {
  add: parseAsStringLiteral(MONITOR_TYPES.map(({ value }) => value)),
};

export function MonitorList({ first }: MonitorListProps) {
  const monitors = useMonitors(first);
  const mayEdit = useMayEdit();
  const [{ add }, setParams] = useQueryStates(PARAMS);
  const close = () => void setParams(null);
  const rank = ({ status }: MonitorRow) => rankOf(status?.state ?? 'pending');
  useCopyCall({ title: 'Monitors', path: 'monitors.list', type: 'query' });
  return (
    <>
      <PageHeader
        title="Monitors"
        note="Websites, ports, DNS, ping and cron jobs."
        actions={
          <>
            <ReportLinks />
            {mayEdit && (
              <Button variant="primary" icon={Plus} onClick={() => void setParams({ add: 'http' })}>
                Add monitor
              </Button>
            )}
          </>
        }
      />
      <div className="rounded-lg border border-line bg-surface">
        {monitors.length === 0 ? (
          <EmptyState icon={Activity} title="No monitors yet">
            A monitor tests a URL, port, domain or host from your nodes, or waits for a cron job to
            report. It alerts when the target is down.
          </EmptyState>
        ) : (
          <Table
            caption="Monitors"
            className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0"
          >
            <thead>
              <tr>
                <Th>Monitor</Th>
                <Th>Status</Th>
                <Th>Last 24 h</Th>
                <Th numeric>Uptime, 30 days</Th>
                <Th numeric>Latency</Th>
              </tr>
            </thead>
            <tbody>
              {monitors
                .toSorted((a, b) => rank(a) - rank(b))
                .map((monitor) => (
                  <MonitorLine key={monitor.name} monitor={monitor} />
                ))}
            </tbody>
          </Table>
        )}
      </div>
      {mayEdit && add !== null && <MonitorDialog type={add} onClose={close} />}
    </>
  );
}

function MonitorLine({ monitor }: { monitor: MonitorRow }) {
  const { name, title, definition, status, spans, availability } = monitor;
  const month = availability.find(({ days }) => days === 30);
  const uptime = month === undefined ? null : availablePercent(month);
  return (
    <tr className="hover:bg-hover/60">
      <RowTh className="sm:max-w-80">
        <Link
          href={`/monitors/${name}`}
          prefetch={false}
          className="font-medium [overflow-wrap:anywhere] hover:underline"
        >
          {title}
        </Link>
        <span className="block truncate text-small text-ink-3">{targetText(definition)}</span>
      </RowTh>
      <Td className="sm:max-w-80">
        <MonitorState monitor={monitor} />
        <span className="block truncate text-small text-ink-3" title={status?.output}>
          {status?.output}
        </span>
      </Td>
      <Td className="sm:w-64">
        <HeartbeatBar spans={spans} lastReportMs={Number.POSITIVE_INFINITY} />
      </Td>
      <Td numeric label="Uptime, 30 days">
        {uptime === null ? NOT_KNOWN : percentText(uptime)}
      </Td>
      <Td numeric label="Latency">
        {status?.latencyMs == null ? NOT_KNOWN : formatMs(status.latencyMs)}
      </Td>
    </tr>
  );
}
