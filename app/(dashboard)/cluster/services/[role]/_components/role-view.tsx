'use client';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { parseAsInteger, useQueryState } from 'nuqs';
import { ButtonLink } from '@/app/_components/ui/button';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { LazyDisclosure } from '@/app/_components/ui/lazy-disclosure';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Pagination } from '@/app/_components/ui/pagination';
import { Status } from '@/app/_components/ui/status';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { useGroupUpdates } from '@/app/_lib/use-group-updates';
import { ROLE_MEMBERS_PAGE, type RolePage } from '@/common/monitoring/role-view';
import { serviceStatus } from '@/common/monitoring/service-status';
import { RemoveService } from './remove-service';
import { RoleDefinitions } from './role-definitions';
import { RoleMembers } from './role-members';
import { ServiceDiscovery } from './service-discovery';
import { ServiceMap } from './service-map';
import { ServiceReachability } from './service-reachability';

const REFRESH_MS = 30_000;

interface RoleViewProps {
  readonly first: RolePage;
  /** 0-based page of members. */
  readonly firstIndex: number;
}

/** A role's health condition and the nodes that fail it. */
export function RoleView({ first, firstIndex }: RoleViewProps) {
  const trpc = useTRPC();
  const [page, setPage] = useQueryState('page', parseAsInteger.withDefault(1));
  const index = Math.max(0, page - 1);
  const query = { role: first.name, page: index };
  const {
    data = first,
    error,
    refetch,
  } = useQuery(
    trpc.roles.get.queryOptions(query, {
      ...(index === firstIndex ? { initialData: first } : {}),
      placeholderData: keepPreviousData,
      refetchInterval: REFRESH_MS,
    }),
  );
  useGroupUpdates(undefined, () => void refetch());
  useCopyCall({ title: 'This service', path: 'roles.get', type: 'query', input: query });
  const all = data.passing + data.failing + data.unknown + data.silent;
  return (
    <>
      <PageHeader
        title={<span className="font-mono">{data.name}</span>}
        actions={
          <>
            <ButtonLink href={`/history?service=${encodeURIComponent(data.name)}`} prefetch={false}>
              History
            </ButtonLink>
            {data.id === `custom.${data.name}` && <RemoveService name={data.name} />}
          </>
        }
        trail={[{ href: '/cluster/services', label: 'Services' }]}
        note={
          <span className="flex flex-wrap items-center gap-x-3 gap-y-1">
            <Status {...serviceStatus(data)} />
            <span>{data.definitions[0]?.summary}</span>
          </span>
        }
      />
      {error !== null && (
        <ErrorCard title="Failed to load the service">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <RoleMembers members={data.members} />
      <Pagination
        index={index}
        pages={Math.ceil(all / ROLE_MEMBERS_PAGE)}
        onPage={(next) => void setPage(next + 1)}
      />
      <ServiceReachability
        service={data.name}
        nodeIds={data.members.map(({ nodeId }) => nodeId)}
        onForgotten={() => void refetch()}
      />
      <ServiceMap service={data} memberCount={all} />
      <ServiceDiscovery service={data} />
      <LazyDisclosure summary="Definition" note="when a member counts as healthy">
        <RoleDefinitions definitions={data.definitions} />
      </LazyDisclosure>
    </>
  );
}
