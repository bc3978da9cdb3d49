'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { Skeleton } from '@/app/_components/ui/skeleton';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, TableHead, Td } from '@/app/_components/ui/table';
import { useTRPC } from '@/app/_lib/trpc';
import { confirmedText } from './confirmed-text';

/** The deployed removals, those that nodes have yet to confirm first. */
export function RemovalTable(): ReactElement {
  const { data, error } = useQuery(useTRPC().hostAccess.removals.queryOptions());
  if (error !== null)
    return <ErrorCard title="Failed to load the removals">{error.message}</ErrorCard>;
  if (data === undefined) return <Skeleton className="h-40" />;
  if (data.length === 0)
    return (
      <EmptyState title="No removals">Select Remove access beside an account or a key.</EmptyState>
    );
  const rows = data.toSorted(
    (one, other) => other.total - other.confirmed - (one.total - one.confirmed),
  );
  return (
    <Card flush title="Removals" note="unconfirmed first">
      <Table caption="Removals" className="cards-on-phones">
        <TableHead columns={['Removal', 'Confirmed by']} />
        <tbody>
          {rows.map(({ rules, summary, confirmed, withOtherSources, total }) => (
            <tr key={rules}>
              <RowTh className="font-medium [overflow-wrap:anywhere]">
                <Link
                  href={`/compliance/access/status?${new URLSearchParams({ rules })}`}
                  prefetch={false}
                  className="hover:underline"
                >
                  {summary}
                </Link>
              </RowTh>
              <Td label="Confirmed by">
                <Status
                  kind={total > 0 && confirmed - withOtherSources === total ? 'ok' : 'warning'}
                  word={confirmedText({ confirmed, withOtherSources, total })}
                />
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </Card>
  );
}
