'use client';
import { useMutation, useQuery } from '@tanstack/react-query';
import { type FormEvent, useState } from 'react';
import { Dialog } from '@/app/_components/ui/dialog';
import { DialogForm } from '@/app/_components/ui/dialog-form';
import { SelectField } from '@/app/_components/ui/select-field';
import { useTRPC } from '@/app/_lib/trpc';
import { DEFAULT_ZONE } from '@/common/fleet/member';
import type { NodeDetail } from '@/common/fleet/node';
import { MoveEffects } from './move-effects';

interface ZoneDialogProps {
  readonly node: NodeDetail;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Moves a node into another zone. */
export function ZoneDialog({ node, onDone, onClose }: ZoneDialogProps) {
  const trpc = useTRPC();
  const now = node.zone || DEFAULT_ZONE;
  const [chosen, setZone] = useState<string>();
  const { data: zones = [], error } = useQuery(trpc.zones.list.queryOptions());
  const [other, ...more] = zones.filter(({ name }) => name !== now);
  const zone = chosen ?? (other !== undefined && more.length === 0 ? other.name : now);
  const move = useMutation(trpc.zones.moveNode.mutationOptions({ onSuccess: onDone }));
  const preview = useQuery(
    trpc.zones.previewMove.queryOptions(
      { nodeId: node.id, zone },
      { enabled: zone !== now, retry: false, gcTime: 0 },
    ),
  );
  const mayMove = zone !== now && !preview.isPending && preview.data?.warning === undefined;
  const names = [...new Set([now, ...zones.map(({ name }) => name)])].sort();

  function submit(event: FormEvent) {
    event.preventDefault();
    if (mayMove) move.mutate({ nodeId: node.id, zone });
  }

  return (
    <Dialog title={`Change zone of ${node.name}`} onClose={onClose}>
      <DialogForm
        onSubmit={submit}
        does="Move node"
        saving={{ isPending: move.isPending, error: move.error ?? error }}
        disabled={!mayMove}
        onCancel={onClose}
      >
        <p className="text-ink-2">
          The agent receives the new zone’s keys from this server and discards the keys for {now}.
        </p>
        <SelectField
          label="Zone"
          value={zone}
          onChange={setZone}
          options={names.map((name) => ({ value: name, label: name }))}
        />
        <div aria-live="polite">
          {zone !== now && <MoveEffects preview={preview.data} error={preview.error?.message} />}
        </div>
      </DialogForm>
    </Dialog>
  );
}
