'use client';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { useCopyCall } from '@/app/_lib/copy-calls';
import { useTRPC } from '@/app/_lib/trpc';
import { formatPlural } from '@/common/base/format';
import type { ZoneRow } from '@/common/fleet/zone';
import { ZoneDialog } from './zone-dialog';
import { ZoneOperationDialog } from './zone-operation-dialog';
import { type ZoneAction, ZoneTable } from './zone-table';

const REFRESH_MS = 5_000;

interface ZoneListProps {
  readonly first: readonly ZoneRow[];
  readonly mayChange: boolean;
}

/** Zones with their hierarchy, gossip status and keys. */
export function ZoneList({ first, mayChange }: ZoneListProps) {
  const trpc = useTRPC();
  const { data, refetch } = useQuery(
    trpc.zones.list.queryOptions(undefined, {
      initialData: [...first],
      refetchInterval: REFRESH_MS,
    }),
  );
  const [open, setOpen] = useState<{ readonly zone: ZoneRow; readonly action: ZoneAction }>();
  const [isAdding, setIsAdding] = useState(false);
  useCopyCall({ title: 'Zones', path: 'zones.list', type: 'query' });
  const dialog = {
    onClose: () => setOpen(undefined),
    onDone() {
      setOpen(undefined);
      setIsAdding(false);
      void refetch();
    },
  };
  return (
    <Card
      flush
      title="Zones"
      note={formatPlural(data.length, 'zone')}
      actions={
        mayChange && (
          <Button variant="primary" onClick={() => setIsAdding(true)}>
            New zone
          </Button>
        )
      }
    >
      <p className="px-4 py-3 text-ink-2">
        Agents in a zone monitor each other without this server. A zone sees all members of its
        subzones, only the relays of its parent, and nothing in sibling zones.
      </p>
      <ZoneTable
        zones={data}
        onAction={mayChange ? (zone, action) => setOpen({ zone, action }) : undefined}
      />
      {isAdding && <ZoneDialog zones={data} {...dialog} onClose={() => setIsAdding(false)} />}
      {open?.action === 'edit' && <ZoneDialog zones={data} zone={open.zone} {...dialog} />}
      {open !== undefined && open.action !== 'edit' && (
        <ZoneOperationDialog zone={open.zone} verb={open.action} {...dialog} />
      )}
    </Card>
  );
}
