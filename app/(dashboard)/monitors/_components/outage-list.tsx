'use client';

import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { ExactTime } from '@/app/_components/ui/exact-time';
import { Table, TableHead, Td } from '@/app/_components/ui/table';
import { useNow } from '@/app/_lib/now';
import { formatDuration } from '@/common/base/duration';
import type { MonitorOutage } from '@/common/monitoring/monitor-view';

export function OutageList({ outages }: { outages: readonly MonitorOutage[] }): ReactElement {
  return (
    <Card flush={outages.length > 0} title="Outages" note="Unplanned, latest 100 in 90 days">
      {outages.length === 0 ? (
        <p className="text-ink-2">No outages.</p>
      ) : (
        <Table caption="Outages" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
          <TableHead columns={['Began', 'Duration', 'Cause']} />
          <tbody>
            {outages.map((outage) => (
              <OutageLine key={outage.startMs} {...outage} />
            ))}
          </tbody>
        </Table>
      )}
    </Card>
  );
}

function OutageLine({ startMs, endMs, output }: MonitorOutage): ReactElement {
  const duration = useNow((nowMs) => formatDuration(Math.max(1_000, (endMs ?? nowMs) - startMs)));
  return (
    <tr>
      <Td className="whitespace-nowrap sm:w-48">
        <ExactTime atMs={startMs} />
      </Td>
      <Td label="Duration" className="whitespace-nowrap sm:w-36">
        {endMs === null ? <span className="text-critical">{duration}, ongoing</span> : duration}
      </Td>
      <Td className="text-ink-2 [overflow-wrap:anywhere]">{output}</Td>
    </tr>
  );
}
