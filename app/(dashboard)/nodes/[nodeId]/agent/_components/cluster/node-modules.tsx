'use client';
import { useQuery } from '@tanstack/react-query';
import { Card } from '@/app/_components/ui/card';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useTRPC } from '@/app/_lib/trpc';
import { useRefetch } from '@/app/_lib/use-refetch';
import { NOT_KNOWN } from '@/common/base/format';
import { RaftCard } from './raft-card';

const STATUSES = {
  off: { kind: 'pending', word: 'Off' },
  running: { kind: 'ok', word: 'Running' },
  error: { kind: 'critical', word: 'Error' },
} as const;

const LABELS = new Map([
  ['exec', 'Commands and logs'],
  ['raft', 'Raft'],
  ['packSync', 'Pack sync'],
  ['dns', 'DNS'],
  ['websocket', 'WebSocket events'],
  ['nagios', 'Nagios export'],
]);

/** Fetched from the agent. After a failed request the previous status is hidden. */
export function NodeModules({ nodeId, isRaftOnly }: { nodeId: string; isRaftOnly?: boolean }) {
  const { data, error, refetch } = useQuery(
    useTRPC().exec.modules.queryOptions({ nodeId }, { retry: false, gcTime: 0 }),
  );
  useRefetch(refetch, 10_000);
  if (error !== null || data === undefined) {
    return (
      <Card title={isRaftOnly ? 'Raft' : 'Modules'}>
        <p className="text-ink-2">{error?.message ?? 'Loading…'}</p>
      </Card>
    );
  }
  if (isRaftOnly && data.raft) return <RaftCard status={data.raft} />;
  if (isRaftOnly) {
    const { state, detail } = data.modules.find(({ name }) => name === 'raft') ?? {};
    return (
      <Card title="Raft">
        {state === 'error'
          ? detail
          : 'Raft is off on this node. Enable it for its zone on the Cluster page.'}
      </Card>
    );
  }
  return (
    <>
      {data.raft && <RaftCard status={data.raft} />}
      <Card flush title="Modules">
        <Table caption="Optional modules of this agent" className="cards-on-phones">
          <TableHead columns={['Module', 'State', 'Detail', 'Counters']} />
          <tbody>
            {data.modules.map(({ name, state, detail, counters }) => (
              <tr key={name} className="[overflow-wrap:anywhere]">
                <RowTh className="font-medium whitespace-nowrap">{LABELS.get(name) ?? name}</RowTh>
                <Td label="State">
                  <Status {...STATUSES[state]} />
                </Td>
                <Td label="Detail">{detail}</Td>
                <Td label="Counters">
                  {Object.entries(counters)
                    .map(([counter, value]) => `${counter}: ${value}`)
                    .join(', ') || NOT_KNOWN}
                </Td>
              </tr>
            ))}
          </tbody>
        </Table>
      </Card>
    </>
  );
}
