'use client';
import { useQuery } from '@tanstack/react-query';
import { Network } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { parseAsString, parseAsStringLiteral } from 'nuqs/server';
import { CodeLine } from '@/app/_components/ui/code-line';
import { EmptyState } from '@/app/_components/ui/empty-state';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { Segmented } from '@/app/_components/ui/segmented';
import { SelectField } from '@/app/_components/ui/select-field';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { Topology } from '@/common/fleet/membership-view';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { Timeline } from '../../../_components/timeline/timeline';
import { TopologyTabs } from '../topology-tabs';
import { GossipOffNotice } from './gossip-off-notice';
import { filterByZone, zonesOf } from './prepare-topology';
import { TopologyMap } from './topology-map';
import { TopologyTable } from './topology-table';
import { ZoneRaft } from './zone-raft';
import { ZoneViews } from './zone-views';

/** Describes what appears once more nodes join. */
function StandaloneCluster() {
  return (
    <div className="rounded-lg border border-line bg-surface">
      <EmptyState icon={Network} title="Single-node cluster">
        <p>
          Agents in a zone probe each other and detect failures within seconds, without the server.
          A zone is a network segment, typically bounded by a firewall or slow link. Relays connect
          zones.
        </p>
        <p className="mt-2">
          Add a node to see both here. If the agents do not discover each other, join one to the
          other’s address. Agents on different hosts need the same zone key.
        </p>
        <div className="mt-3 flex max-w-xl flex-col gap-2">
          <CodeLine text="opsbro zone key generate" copyLabel="Copy command" />
          <CodeLine text="opsbro gossip join 192.0.2.7" copyLabel="Copy command" />
        </div>
      </EmptyState>
    </div>
  );
}

const TOPOLOGY_VIEWS = ['map', 'table', 'views', 'raft', 'history'] as const;
type TopologyShown = (typeof TOPOLOGY_VIEWS)[number];

/** URL parameters. */
const topologyParams = {
  view: parseAsStringLiteral(TOPOLOGY_VIEWS).withDefault('map'),
  zone: parseAsString,
};

const TOPOLOGY_OPTIONS: readonly { value: TopologyShown; label: string }[] = [
  { value: 'map', label: 'Map' },
  { value: 'table', label: 'Table' },
  { value: 'views', label: 'Views' },
  { value: 'raft', label: 'Raft' },
  { value: 'history', label: 'History' },
];

const REFRESH_MS = 5_000;

interface TopologyViewProps {
  readonly first: Topology;
  readonly history: readonly TimelineEntry[];
  readonly pageSize: number;
}

/** Cluster zones, relays, nodes, distances and membership consistency. */
export function TopologyView({ first, history, pageSize }: TopologyViewProps) {
  const trpc = useTRPC();
  const paused = usePausedAtMs() !== null;
  const { data, error } = useQuery(
    trpc.membership.topology.queryOptions(undefined, {
      initialData: first,
      refetchInterval: paused ? false : REFRESH_MS,
      gcTime: 0,
    }),
  );
  useCopyCall({
    title: 'Cluster topology',
    path: 'membership.topology',
    type: 'query',
    onNode: 'opsbro gossip members',
  });
  const [{ view, zone }, setParams] = useQueryStates(topologyParams, { history: 'replace' });
  const shown = filterByZone(data, zone);
  const zones = zonesOf(data).flatMap(({ name }) => (name === '' ? [] : [name]));
  return (
    <>
      <PageHeader
        title="Topology"
        note={`${formatPlural(data.nodes.length, 'node')} in ${formatPlural(zones.length, 'zone')}`}
      />
      <TopologyTabs />
      {error !== null && (
        <ErrorCard title="Failed to load the cluster">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      <div className="flex flex-wrap items-center gap-x-6 gap-y-2">
        <Segmented
          label="Topology view"
          options={TOPOLOGY_OPTIONS}
          value={view}
          onChange={(next) => void setParams({ view: next })}
        />
        {zones.length > 1 && view !== 'history' && (
          <ZoneChoice
            zones={zones}
            zone={zone}
            onChange={(next) => void setParams({ zone: next })}
          />
        )}
      </div>
      <GossipOffNotice topology={shown} />
      {data.nodes.length <= 1 && view !== 'history' && view !== 'raft' && <StandaloneCluster />}
      {view === 'map' && <TopologyMap topology={shown} />}
      {view === 'table' && <TopologyTable topology={shown} />}
      {view === 'views' && <ZoneViews topology={shown} />}
      {view === 'raft' && <ZoneRaft topology={shown} />}
      {view === 'history' && (
        <Timeline
          isOfMany
          of={{ about: 'cluster' }}
          first={history}
          pageSize={pageSize}
          empty="Cluster joins, failures, recoveries and departures appear here, with the peers that reported them."
        />
      )}
    </>
  );
}

interface ZoneChoiceProps {
  readonly zones: readonly string[];
  readonly zone: string | null;
  readonly onChange: (zone: string | null) => void;
}

function ZoneChoice({ zones, zone, onChange }: ZoneChoiceProps) {
  return (
    <div className="max-sm:w-full">
      <SelectField
        isInline
        label="Zone"
        value={zone ?? ''}
        onChange={(next) => onChange(next === '' ? null : next)}
        options={[
          { value: '', label: 'All zones' },
          ...zones.map((name) => ({ value: name, label: name })),
        ]}
      />
    </div>
  );
}
