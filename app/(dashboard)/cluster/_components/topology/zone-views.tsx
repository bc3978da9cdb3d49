'use client';
import { useQuery } from '@tanstack/react-query';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { StatusIcon } from '@/app/_components/ui/status';
import { useNow } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import { formatExact, formatPlural } from '@/common/base/format';
import type { Topology, ZonePartition } from '@/common/fleet/membership-view';
import { DisagreementTable } from './disagreement-table';
import { countZone, type Zone, zonesOf } from './prepare-topology';

/** Membership consistency by zone. On disagreement, fetches each view's member list. */
export function ZoneViews({ topology }: { topology: Topology }) {
  const zones = zonesOf(topology).filter(({ name }) => name !== '');
  return zones.map((zone) => <ZoneView key={zone.name} zone={zone} />);
}

function ZoneView({ zone }: { zone: Zone }) {
  const views = useNow((nowMs) => countZone(zone, nowMs).views);
  const list = useNow((nowMs) => countZone(zone, nowMs).list);
  const agents = useNow((nowMs) => countZone(zone, nowMs).live);
  return (
    <Card title={`Zone ${zone.name}`} note={formatPlural(zone.nodes.length, 'node')}>
      {views === 0 && (
        <p className="flex items-start gap-2 text-ink-2">
          <StatusIcon kind="stale" className="mt-0.5" />
          No agents in this zone are reporting, so their member lists are unavailable.
        </p>
      )}
      {views === 1 && (
        <p className="flex items-start gap-2 text-ink-2">
          <StatusIcon kind="ok" className="mt-0.5" />
          {agents === 1
            ? 'Only one agent is reporting, so there is nothing to compare.'
            : `All ${agents} reporting agents agree: ${list}.`}
        </p>
      )}
      {views > 1 && <Partition zone={zone.name} agents={agents} />}
    </Card>
  );
}

const REFRESH_MS = 10_000;

function Partition({ zone, agents }: { zone: string; agents: number }) {
  const trpc = useTRPC();
  const { data, error, isFetching, refetch } = useQuery(
    trpc.membership.partition.queryOptions({ zone }, { refetchInterval: REFRESH_MS, gcTime: 0 }),
  );
  return (
    <div className="flex flex-col gap-4">
      <p className="flex items-start gap-2">
        <StatusIcon kind="warning" className="mt-0.5" />
        <span>
          {data === undefined
            ? `The ${agents} reporting agents disagree. Fetching their member lists…`
            : summary(data)}
        </span>
      </p>
      {error !== null && <ErrorCard title="Failed to query the agents">{error.message}</ErrorCard>}
      {data !== undefined && <DisagreementTable partition={data} />}
      <div className="flex flex-wrap items-center gap-3 text-small text-ink-3">
        <Button busy={isFetching} onClick={() => void refetch()}>
          Refresh
        </Button>
        {data !== undefined && <span>fetched {formatExact(data.askedMs)}</span>}
      </div>
      {data !== undefined && data.silentCount > 0 && (
        <p className="text-ink-2">
          Excluded (not reporting): {data.silent.map(({ name }) => name).join(', ')}
          {data.silentCount > data.silent.length && ' and others'}.
        </p>
      )}
    </div>
  );
}

function summary({ views, disagreementCount, viewsLeftOut }: ZonePartition): string {
  const all = views.length + viewsLeftOut;
  if (all < 2) return 'The agents now agree. Updates take a moment to propagate.';
  const about =
    disagreementCount === 0
      ? 'no members in the latest lists'
      : formatPlural(disagreementCount, 'member');
  return `${all} views of this zone; they differ in ${about}.`;
}
