'use client';
import { useQuery } from '@tanstack/react-query';
import { Boxes } from 'lucide-react';
import Link from 'next/link';
import { Badge } from '@/app/_components/ui/badge';
import { ButtonLink } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { Status } from '@/app/_components/ui/status';
import { RowTh, Table, Td, Th } from '@/app/_components/ui/table';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useGroupUpdates } from '@/app/_lib/use-group-updates';
import { formatPlural } from '@/common/base/format';
import type { RoleRow } from '@/common/monitoring/role-view';
import { serviceStatus } from '@/common/monitoring/service-status';
import { NewService } from './new-service';

const REFRESH_MS = 30_000;
const QUERY = { detected: true };

/** All defined and detected services, failing first. */
export function RoleList({ first }: { first: readonly RoleRow[] }) {
  const trpc = useTRPC();
  const { data, error, refetch } = useQuery(
    trpc.roles.list.queryOptions(QUERY, {
      initialData: [...first],
      refetchInterval: REFRESH_MS,
    }),
  );
  useGroupUpdates(undefined, () => void refetch());
  useCopyCall({
    title: 'All services',
    path: 'roles.list',
    type: 'query',
    input: QUERY,
  });
  return (
    <>
      <PageHeader
        title="Services"
        note={formatPlural(data.length, 'service')}
        actions={
          <>
            <ButtonLink href="/reports/availability" prefetch={false}>
              Availability
            </ButtonLink>
            <NewService />
          </>
        }
      />
      {error !== null && (
        <ErrorCard title="Failed to load the services">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <Card flush title="Services" note="select one for its nodes and addresses">
        {data.length === 0 ? <NoRole /> : <RoleTable roles={data} />}
      </Card>
    </>
  );
}

function RoleTable({ roles }: { roles: readonly RoleRow[] }) {
  return (
    <Table caption="Services" className="cards-on-phones [&_tbody_tr:last-child>*]:border-b-0">
      <thead>
        <tr>
          <Th>Service</Th>
          <Th>Status</Th>
          <Th>Port</Th>
          <Th>DNS name</Th>
          <Th>Failing since</Th>
        </tr>
      </thead>
      <tbody>
        {roles.map((role) => (
          <tr key={role.name} className="hover:bg-hover/60">
            <RowTh>
              <Link
                href={`/cluster/services/${encodeURIComponent(role.name)}`}
                prefetch={false}
                className="font-mono font-medium hover:underline"
              >
                {role.name}
              </Link>{' '}
              {role.isDetected && <Badge>detected</Badge>}
              <span className="block text-small text-ink-3">
                {role.summary !== role.name && role.summary}
              </span>
            </RowTh>
            <Td label="Status">
              <Status {...serviceStatus(role)} />
            </Td>
            <Td label="Port" className="font-mono text-ink-2">
              {role.ports.join(', ') || <span className="font-sans text-ink-3">none</span>}
            </Td>
            <Td label="DNS name" className="font-mono text-ink-2 [overflow-wrap:anywhere]">
              {role.dnsName}
              {role.serving === 0 && (
                <span className="block font-sans text-small text-ink-3">
                  has no address at present
                </span>
              )}
            </Td>
            <Td label="Failing since" className="text-ink-2">
              {role.failingSinceMs === null ? (
                <span className="text-ink-3">not failing</span>
              ) : (
                <RelativeTime atMs={role.failingSinceMs} />
              )}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

function NoRole() {
  return (
    <EmptyState icon={Boxes} title="No services yet">
      <p>
        Services such as nginx, PostgreSQL and Redis appear here once they run on a node. For your
        own, select New service, or give its container the label{' '}
        <code className="font-mono">opsbro.service=NAME</code>.
      </p>
    </EmptyState>
  );
}
