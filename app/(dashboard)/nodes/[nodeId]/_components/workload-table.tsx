'use client';

import { Card } from '@/app/_components/ui/card';
import type { StatusKind } from '@/app/_components/ui/status';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { formatCount, formatValue } from '@/common/base/format';
import { useSeriesRows } from './use-series-rows';

export interface Workload {
  readonly name: string;
  readonly kind: StatusKind;
  readonly state: string;
  readonly note?: string;
  readonly isRunning: boolean;
}

interface WorkloadTableProps {
  readonly nodeId: string;
  readonly title: string;
  /** The metrics' prefix, such as `docker.containers`. */
  readonly metric: string;
  readonly workloads: readonly Workload[];
}

/** Services or containers with their resource usage, failing ones first. */
export function WorkloadTable({ nodeId, title, metric, workloads }: WorkloadTableProps) {
  const rows = useSeriesRows(nodeId);
  const usage = ({ name, isRunning }: Workload, key: string) =>
    isRunning
      ? rows.find(
          (row) => row.metric === `${metric}.${key}` && Object.values(row.labels).includes(name),
        )?.lastValue
      : null;
  const sorted = workloads.toSorted(
    (a, b) => Number(b.kind === 'critical') - Number(a.kind === 'critical'),
  );
  return (
    <Card flush title={title} note={formatCount(workloads.length)}>
      <Table caption={title} className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
        <thead>
          <tr>
            <Th>Name</Th>
            <Th className="sm:w-48">Status</Th>
            <Th numeric className="sm:w-28">
              CPU
            </Th>
            <Th numeric className="sm:w-28">
              Memory
            </Th>
          </tr>
        </thead>
        <tbody>
          {sorted.map((workload) => (
            <tr key={workload.name}>
              <RowTh className="font-medium [overflow-wrap:anywhere]">
                {workload.name}
                <span className="block text-small font-normal text-ink-3">{workload.note}</span>
              </RowTh>
              <Td>
                <Status kind={workload.kind} word={workload.state} />
              </Td>
              <Td numeric label="CPU">
                {formatValue(usage(workload, 'cpu_percent'), 'percent')}
              </Td>
              <Td numeric label="Memory">
                {formatValue(usage(workload, 'memory_bytes'), 'bytes')}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}
