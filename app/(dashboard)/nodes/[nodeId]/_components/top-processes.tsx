import { Card } from '@/app/_components/ui/card';
import { Table, Td, Th } from '@/app/_components/ui/table';
import { formatBytes, formatValue } from '@/common/base/format';
import type { CollectorView } from '@/common/fleet/node';
import { type TopProcess, topProcessesOf } from './prepare-processes';

/** Current top processes by CPU and memory. */
export function TopProcesses({
  collectors,
}: {
  collectors: readonly Pick<CollectorView, 'collector' | 'facts'>[];
}) {
  const top = topProcessesOf(collectors);
  if (top === undefined) return null;
  return (
    <>
      <ProcessTable
        title="Processes by CPU"
        note="percent of one CPU"
        head="CPU"
        processes={top.byCpu}
        shownOf={({ cpuPercent }) => formatValue(cpuPercent, 'percent')}
      />
      <ProcessTable
        title="Processes by memory"
        note="resident"
        head="Memory"
        processes={top.byMemory}
        shownOf={({ residentBytes }) => formatBytes(residentBytes)}
      />
    </>
  );
}

interface ProcessTableProps {
  readonly title: string;
  readonly note: string;
  readonly head: string;
  readonly processes: readonly TopProcess[];
  readonly shownOf: (process: TopProcess) => string;
}

function ProcessTable({ title, note, head, processes, shownOf }: ProcessTableProps) {
  return (
    <Card flush title={title} note={note}>
      <Table caption={title}>
        <thead>
          <tr>
            <Th>Name</Th>
            <Th>User</Th>
            <Th numeric>PID</Th>
            <Th numeric>{head}</Th>
          </tr>
        </thead>
        <tbody>
          {processes.map((process) => (
            <tr key={process.pid}>
              <Td className="h-8 font-mono text-small [overflow-wrap:anywhere]">
                {process.name} <span className="text-ink-3">{process.origin}</span>
              </Td>
              <Td className="h-8 max-w-28 truncate text-ink-2">{process.user}</Td>
              <Td numeric className="h-8 text-ink-3">
                {process.pid}
              </Td>
              <Td numeric className="h-8 whitespace-nowrap">
                {shownOf(process)}
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}
