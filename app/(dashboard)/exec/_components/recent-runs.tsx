'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { Card } from '@/app/_components/ui/card';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useTRPC } from '@/app/_lib/trpc';

export function RecentRuns() {
  const { data = [] } = useQuery(useTRPC().exec.list.queryOptions());
  if (data.length === 0) return null;
  return (
    <Card flush title="Recent runs">
      <Table caption="Recent runs" className="cards-on-phones">
        <TableHead columns={['Command', 'User', 'Started']} />
        <tbody>
          {data.map(({ id, command, by, startedMs }) => (
            <tr key={id}>
              <RowTh className="font-mono [overflow-wrap:anywhere]">
                <Link href={`/exec?run=${id}`} className="touch-target hover:underline">
                  {command}
                </Link>
              </RowTh>
              <Td label="User">{by}</Td>
              <Td label="Started">
                <RelativeTime atMs={startedMs} />
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}
