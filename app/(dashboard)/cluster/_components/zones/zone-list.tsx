'use client';
import { useState } from 'react';
import { Button } from '@/app/_components/ui/button';
import { Card } from '@/app/_components/ui/card';
import { useCopyCall } from '@/app/_lib/copy-calls';
import type { ZoneRow } from '@/common/fleet/zone';
import { ZoneDialog } from './zone-dialog';
import { ZoneOperationDialog } from './zone-operation-dialog';
import { type ZoneAction, ZoneTable } from './zone-table';

interface ZoneListProps {
  readonly zones: readonly ZoneRow[];
  readonly onChanged: () => void;
  readonly mayChange: boolean;
}

/** Zones with their hierarchy, gossip status and keys. */
export function ZoneList({ zones, mayChange, onChanged }: ZoneListProps) {
  const [open, setOpen] = useState<{ readonly zone: ZoneRow; readonly action: ZoneAction }>();
  const [isAdding, setIsAdding] = useState(false);
  useCopyCall({ title: 'Zones', path: 'zones.list', type: 'query' });
  const dialog = {
    onClose: () => setOpen(undefined),
    onDone() {
      setOpen(undefined);
      setIsAdding(false);
      onChanged();
    },
  };
  return (
    <Card
      flush
      title="Zones"
      actions={mayChange && <Button onClick={() => setIsAdding(true)}>New zone</Button>}
    >
      <p className="px-4 py-3 text-ink-2">
        With gossip, the agents of a zone monitor each other without this server.
      </p>
      <ZoneTable
        zones={zones}
        onAction={mayChange ? (zone, action) => setOpen({ zone, action }) : undefined}
      />
      {isAdding && <ZoneDialog zones={zones} {...dialog} onClose={() => setIsAdding(false)} />}
      {open?.action === 'edit' && <ZoneDialog zones={zones} zone={open.zone} {...dialog} />}
      {open !== undefined && open.action !== 'edit' && (
        <ZoneOperationDialog zone={open.zone} verb={open.action} {...dialog} />
      )}
    </Card>
  );
}
