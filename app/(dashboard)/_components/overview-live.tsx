'use client';
import { useQuery } from '@tanstack/react-query';
import { Activity } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { ButtonLink } from '@/app/_components/ui/button';
import { PageHeader } from '@/app/_components/ui/page-header';
import { VitalStates } from '@/app/_components/vital-meter';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useMayEdit } from '@/app/_lib/role';
import { useTRPC } from '@/app/_lib/trpc';
import type { ComplianceOverview } from '@/common/compliance/compliance-view';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { AddNodeButton } from './add-node/add-node-button';
import { AuditCard } from './audit-card';
import { BroWall } from './bro/bro-wall';
import { Fleet } from './fleet';
import { FleetNumbers } from './fleet-numbers';
import { LatestEvents } from './latest-events';
import { NeedsAttention } from './needs-attention';
import { overviewParams, overviewQueryOf } from './overview-params';
import { cardRefresh } from './overview-refresh';
import { RecordedAlertsCard } from './recorded-alerts-card';
import { ServicesCard } from './services-card';
import type { SetUpProgress } from './setup-checklist';
import { SetupChecklist } from './setup-checklist';
import { type FirstOverview, useFleet } from './use-fleet';
import { WaitingForAgent } from './waiting-for-agent';

const COMPLIANCE_REFRESH_MS = 15_000;

/**
 * The server renders the results only if compliance is in use. Otherwise the browser loads them.
 * @param auditRefreshMs for the built-in audit alone; `false` while it is not shown
 */
function useCompliance(first: ComplianceOverview, auditRefreshMs: number | false) {
  const paused = usePausedAtMs() !== null;
  return useQuery(
    useTRPC().compliance.overview.queryOptions(
      { rulesOnly: true },
      {
        initialData: () => (first.isInUse ? first : undefined),
        enabled: first.isInUse || auditRefreshMs !== false,
        staleTime: COMPLIANCE_REFRESH_MS,
        gcTime: 0,
        refetchInterval: !paused && (first.isInUse ? COMPLIANCE_REFRESH_MS : auditRefreshMs),
        refetchOnWindowFocus: !paused,
      },
    ),
  );
}

interface OverviewLiveProps {
  readonly first: FirstOverview;
  readonly firstCompliance: ComplianceOverview;
  readonly progress: SetUpProgress;
  readonly firstEvents: readonly TimelineEntry[];
  /** Whether the user may enrol nodes. */
  readonly mayAdd: boolean;
}

/** The on-call overview: problems first, then the fleet, its services and audit, and recent events. */
export function OverviewLive({
  first,
  firstEvents,
  firstCompliance,
  progress,
  mayAdd,
}: OverviewLiveProps) {
  const [params] = useQueryStates(overviewParams);
  const { display } = params;
  const fleet = useFleet(first, overviewQueryOf(params));
  const { nodes, leftOut, agents } = fleet;
  useCopyCall({ title: 'Fleet overview', path: 'nodes.overview', type: 'query' });
  useCopyCall({
    title: 'Events',
    path: 'timeline.list',
    type: 'query',
    input: { limit: 50 },
  });
  const nodeCount = nodes.length + leftOut;
  const refresh = cardRefresh(nodeCount);
  const audit = useCompliance(firstCompliance, display === 'clean' && refresh.intervalMs);
  const compliance = audit.data ?? firstCompliance;
  const mayEdit = useMayEdit();
  return (
    <VitalStates>
      <div className="contents kiosk:hidden">
        <PageHeader
          title="Overview"
          actions={
            <div className="contents max-sm:[&>a]:hidden">
              {mayEdit && (
                <ButtonLink href="/monitors?add=http" prefetch={false} icon={Activity}>
                  Add monitor
                </ButtonLink>
              )}
              {mayAdd && <AddNodeButton />}
            </div>
          }
        />
      </div>
      {display === 'bro' ? (
        <BroWall fleet={fleet} compliance={compliance} />
      ) : (
        <>
          {/* In one column, the problems precede the counters, and the fleet follows the first steps. */}
          <div className="grid grid-cols-1 items-start gap-4 md:gap-5 xl:grid-cols-[minmax(19rem,3fr)_minmax(43rem,5fr)]">
            <div className="xl:col-span-2">
              <FleetNumbers compliance={compliance} />
            </div>
            <div className="contents min-w-0 flex-col gap-5 max-xl:*:first:-order-1 xl:flex">
              <NeedsAttention {...fleet} />
              <RecordedAlertsCard />
              {mayAdd && <SetupChecklist nodes={nodes} agents={agents} {...progress} />}
            </div>
            <div className="contents min-w-0 flex-col gap-5 xl:flex">
              {nodeCount === 0 ? (
                <WaitingForAgent />
              ) : (
                <Fleet nodes={nodes} leftOut={leftOut} revoked={fleet.counts.revoked} />
              )}
              {nodeCount > 0 && (
                <div className="grid grid-cols-1 items-start gap-4 md:grid-cols-2 md:gap-5">
                  <ServicesCard {...refresh} />
                  <AuditCard compliance={audit.data} error={audit.error} isFleet={nodeCount > 1} />
                </div>
              )}
              <LatestEvents first={firstEvents} />
            </div>
          </div>
        </>
      )}
    </VitalStates>
  );
}
