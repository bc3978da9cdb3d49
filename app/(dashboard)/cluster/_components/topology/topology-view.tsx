'use client';
import { parseAsStringLiteral, useQueryState } from 'nuqs';
import type { ReactElement } from 'react';
import { Card } from '@/app/_components/ui/card';
import { SelectField } from '@/app/_components/ui/select-field';
import { useCopyCall } from '@/app/_lib/copy-calls';
import type { Topology } from '@/common/fleet/membership-view';
import { TopologyMap } from './topology-map';
import { TopologyTable } from './topology-table';
import { ZoneRaft } from './zone-raft';
import { ZoneViews } from './zone-views';

const VIEWS = [
  { value: 'map', label: 'Map' },
  { value: 'table', label: 'Table' },
  { value: 'views', label: 'Agreement' },
  { value: 'raft', label: 'Raft' },
] as const;

const VIEW = parseAsStringLiteral(VIEWS.map(({ value }) => value)).withDefault('map');

/** Cluster zones, relays, nodes, distances and membership consistency. */
export function TopologyView({ topology }: { readonly topology: Topology }): ReactElement {
  const [view, setView] = useQueryState('view', VIEW);
  useCopyCall({
    title: 'Cluster topology',
    path: 'membership.topology',
    type: 'query',
    onNode: 'opsbro gossip members',
  });
  const View = { map: TopologyMap, table: TopologyTable, views: ZoneViews, raft: ZoneRaft }[view];
  return (
    <Card
      title="Topology"
      actions={
        <SelectField
          isInline
          label="Show"
          options={VIEWS}
          value={view}
          onChange={(next) => void setView(next)}
        />
      }
    >
      <div className="flex flex-col gap-3">
        <View topology={topology} />
      </div>
    </Card>
  );
}
