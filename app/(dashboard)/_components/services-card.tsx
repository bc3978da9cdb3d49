'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import type { ReactElement } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { Status } from '@/app/_components/ui/status';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { useGroupUpdates } from '@/app/_lib/use-group-updates';
import { formatCount } from '@/common/base/format';
import type { RoleRow } from '@/common/monitoring/role-view';
import { serviceStatus } from '@/common/monitoring/service-status';
import type { CardRefresh } from './overview-refresh';
import { SummaryCard } from './summary-card';

const SHOWN_MAX = 5;

/** Detected and defined services, failing first. */
export function ServicesCard({ intervalMs, isLive }: CardRefresh): ReactElement {
  const paused = usePausedAtMs() !== null;
  const { data, error, refetch } = useQuery(
    useTRPC().roles.list.queryOptions(
      { detected: true, maxAgeMs: isLive ? 0 : intervalMs },
      { gcTime: 0, refetchInterval: !paused && intervalMs, refetchOnWindowFocus: !paused },
    ),
  );
  const isCut = data !== undefined && data.length > SHOWN_MAX;
  return (
    <>
      {isLive && <ServiceUpdates onUpdate={() => void refetch({ cancelRefetch: false })} />}
      <SummaryCard
        title="Services"
        note={isCut ? `${SHOWN_MAX} of ${formatCount(data.length)}` : undefined}
        link={{ href: '/cluster/services', label: 'All services' }}
        error={error}
      >
        {data && <ServiceList services={data.slice(0, SHOWN_MAX)} />}
      </SummaryCard>
    </>
  );
}

/** A component, so that a large fleet opens no subscription. */
function ServiceUpdates({ onUpdate }: { readonly onUpdate: () => void }): null {
  useGroupUpdates(undefined, onUpdate);
  return null;
}

function ServiceList({ services }: { readonly services: readonly RoleRow[] }): ReactElement {
  if (services.length === 0) {
    return (
      <p className="px-4 py-3 text-ink-2">
        No services found yet. Services such as nginx, PostgreSQL and Redis appear here once they
        run on a node. You can also define your own.
      </p>
    );
  }
  return (
    <ul className="divide-y divide-line">
      {services.map((service) => (
        <li key={service.name} className="flex items-start gap-3 px-4 py-2">
          <div className="min-w-0 flex-1 [overflow-wrap:anywhere]">
            <Link
              href={`/cluster/services/${encodeURIComponent(service.name)}`}
              prefetch={false}
              className="touch-target font-medium hover:underline"
            >
              {service.name}
            </Link>{' '}
            {service.isDetected && <Badge>detected</Badge>}
            <p className="font-mono text-small text-ink-3">{service.dnsName}</p>
          </div>
          <Status {...serviceStatus(service)} />
        </li>
      ))}
    </ul>
  );
}
