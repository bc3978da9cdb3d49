'use client';
import { useQuery } from '@tanstack/react-query';
import Link from 'next/link';
import { parseAsString, parseAsStringLiteral, useQueryStates } from 'nuqs';
import type { ReactElement } from 'react';
import { ButtonLink } from '@/app/_components/ui/button';
import { ErrorCard } from '@/app/_components/ui/error-card';
import { PageHeader } from '@/app/_components/ui/page-header';
import { SelectField } from '@/app/_components/ui/select-field';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { GeneratorRow } from '@/common/compliance/generator-view';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { Topology } from '@/common/fleet/membership-view';
import type { NodeRow } from '@/common/fleet/node';
import type { ZoneRow } from '@/common/fleet/zone';
import { zonesWithGossip, zonesWithRaft } from './enabled-parts';
import { GeneratorList } from './files/generator-list';
import { KvView } from './keys/kv-view';
import { LockView } from './locks/lock-view';
import { filterByZone } from './topology/prepare-topology';
import { TopologyView } from './topology/topology-view';
import { ZoneList } from './zones/zone-list';

const REFRESH_MS = 5_000;

const PARTS = ['topology', 'keys', 'locks', 'files'] as const;
type Part = (typeof PARTS)[number];

const TEXTS: Readonly<Record<Part, readonly [title: string, whenHidden: string]>> = {
  topology: ['Topology', 'appears when you enable gossip in a zone.'],
  keys: ['Key-value store', 'is shared between nodes when you enable gossip.'],
  locks: ['Locks', 'appear when you enable Raft in a zone.'],
  files: ['Generated files', 'appear when a pack has a generator.'],
};

/** `part` shows one part alone, even if it is not enabled. */
const PARAMS = { part: parseAsStringLiteral(PARTS), zone: parseAsString };

interface ClusterViewProps {
  readonly first: {
    readonly zones: readonly ZoneRow[];
    readonly topology: Topology;
    readonly generators: readonly GeneratorRow[];
  };
  readonly nodes: readonly NodeRow[];
  readonly isAdmin: boolean;
  readonly mayWriteKeys: boolean;
}

/** The zones, and each part of the cluster that is enabled in one of them. */
export function ClusterView({
  first,
  nodes,
  isAdmin,
  mayWriteKeys,
}: ClusterViewProps): ReactElement {
  const trpc = useTRPC();
  const polling = { refetchInterval: usePausedAtMs() === null && REFRESH_MS, gcTime: 0 } as const;
  const zones = useQuery(
    trpc.zones.list.queryOptions(undefined, { ...polling, initialData: [...first.zones] }),
  );
  const topology = useQuery(
    trpc.membership.topology.queryOptions(undefined, { ...polling, initialData: first.topology }),
  );
  const [{ part, zone }] = useQueryStates(PARAMS);
  const members = topology.data.nodes;
  const [gossiping, withRaft] = [zonesWithGossip(zones.data, members), zonesWithRaft(zones.data)];
  const names = [
    ...new Set([
      ...zones.data.map(({ name }) => name),
      ...members.map((node) => node.zone || DEFAULT_ZONE),
    ]),
  ];
  const isEnabled: Record<Part, boolean> = {
    topology: gossiping.length > 0,
    keys: gossiping.length > 0,
    locks: withRaft.length > 0,
    files: first.generators.length > 0,
  };
  const shows = (one: Part): boolean => (part === null ? isEnabled[one] : part === one);
  const idsIn = (name: string): string[] =>
    members.filter((one) => one.zone === name).map(({ id }) => id);
  const [largest = DEFAULT_ZONE] = gossiping.toSorted((a, b) => idsIn(b).length - idsIn(a).length);
  const mainZone = zone ?? largest;
  const lockZones = zone === null && withRaft.length > 0 ? withRaft : [mainZone];
  const inZone = idsIn(mainZone);
  const zoneNodeId = nodes.find(({ id }) => inZone.includes(id))?.id ?? inZone[0];
  const error = zones.error ?? topology.error;
  return (
    <>
      <ClusterHeader zones={names} nodeCount={members.length} />
      {error !== null && (
        <ErrorCard title="Failed to load the cluster">
          {error.message} Showing the last loaded data.
        </ErrorCard>
      )}
      {part === null && (
        <ZoneList zones={zones.data} mayChange={isAdmin} onChanged={() => void zones.refetch()} />
      )}
      {shows('topology') && <TopologyView topology={filterByZone(topology.data, zone)} />}
      {shows('locks') && lockZones.map((name) => <LockView key={name} zone={name} />)}
      {shows('keys') && <KvView nodes={nodes} zoneNodeId={zoneNodeId} mayWrite={mayWriteKeys} />}
      {shows('files') && <GeneratorList first={first.generators} />}
      <HiddenParts parts={PARTS.filter((one) => part === null && !isEnabled[one])} />
    </>
  );
}

function ClusterHeader({
  zones,
  nodeCount,
}: {
  zones: readonly string[];
  nodeCount: number;
}): ReactElement {
  const [{ part, zone }, setParams] = useQueryStates({ ...PARAMS, node: parseAsString });
  return (
    <PageHeader
      title={part === null ? 'Cluster' : TEXTS[part][0]}
      trail={part === null ? [] : [{ href: '/cluster', label: 'Cluster' }]}
      note={`${formatPlural(nodeCount, 'node')} in ${formatPlural(zones.length, 'zone')}`}
      actions={
        <>
          {zones.length > 1 && (
            <SelectField
              isInline
              label="Zone"
              value={zone ?? ''}
              onChange={(next) => void setParams({ zone: next || null, node: null })}
              options={['', ...zones].map((value) => ({ value, label: value || 'All zones' }))}
            />
          )}
          <ButtonLink href="/history?kind=membership" prefetch={false}>
            History
          </ButtonLink>
        </>
      }
    />
  );
}

function HiddenParts({ parts }: { readonly parts: readonly Part[] }): ReactElement {
  return (
    <ul className="flex flex-col gap-1 text-ink-3 empty:hidden">
      {parts.map((part) => (
        <li key={part}>
          <Link href={`/cluster?part=${part}`} prefetch={false} className="underline">
            {TEXTS[part][0]}
          </Link>{' '}
          {TEXTS[part][1]}
        </li>
      ))}
    </ul>
  );
}
