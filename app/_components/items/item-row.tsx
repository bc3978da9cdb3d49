'use client';
import { History, VolumeX } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { ForgetItemButton } from '@/app/_components/forget-item-button';
import { EditThresholds } from '@/app/_components/thresholds/edit-thresholds';
import { IconButton } from '@/app/_components/ui/button';
import { CheckStatus } from '@/app/_components/ui/check-status';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useNow } from '@/app/_lib/now';
import { useMayEdit } from '@/app/_lib/role';
import { isProblem } from '@/common/base/check-state';
import { nodeStatus } from '@/common/fleet/node';
import type { ItemStatus } from '@/common/monitoring/check-status';
import type { CheckRow } from '@/common/monitoring/check-view';

const SilenceDialog = dynamic(
  () =>
    import('@/app/(dashboard)/alerts/_components/silence-dialog').then(
      (module) => module.SilenceDialog,
    ),
  { ssr: false },
);
const ItemHistory = dynamic(() => import('./item-history').then((module) => module.ItemHistory), {
  ssr: false,
});

interface ItemRowProps {
  readonly row: CheckRow;
  readonly item: ItemStatus;
}

export function ItemRow({ row, item }: ItemRowProps) {
  const { nodeId, nodeName, check } = row;
  const { name } = item;
  const mayEdit = useMayEdit();
  const isOffline = useNow((nowMs) => nodeStatus(row, nowMs) !== 'live');
  const [dialog, setDialog] = useState<'history' | 'silence'>();
  const close = () => setDialog(undefined);
  return (
    <li className="flex flex-wrap items-center gap-x-3 gap-y-1 px-3 py-1.5">
      <span className="min-w-20">
        <CheckStatus
          state={item.state}
          handling={isProblem(item.state) ? row.handling : null}
          isOld={isOffline || item.isOutdated}
        />
      </span>
      <p className="min-w-0 flex-1 basis-40 [overflow-wrap:anywhere]">
        {item.output}
        {item.soft !== null && <span className="text-ink-3"> (not yet confirmed)</span>}
        {item.isFlapping && <span className="text-ink-3"> (flapping)</span>}
      </p>
      {mayEdit && item.canForget && <ForgetItemButton nodeId={nodeId} item={name} />}
      <div className="ml-auto flex items-center">
        <RelativeTime atMs={item.sinceMs} className="mr-2 text-small text-ink-3" />
        <IconButton
          label={`History of ${name}`}
          icon={History}
          onClick={() => setDialog('history')}
        />
        {mayEdit && (
          <IconButton
            label={`Silence ${name}`}
            icon={VolumeX}
            onClick={() => setDialog('silence')}
          />
        )}
        <EditThresholds
          check={check}
          nodeId={nodeId}
          mount={name}
          iconLabel={`Thresholds of ${name}`}
        />
      </div>
      {dialog === 'history' && (
        <ItemHistory nodeId={nodeId} check={check} item={name} onClose={close} />
      )}
      {dialog === 'silence' && (
        <SilenceDialog
          starts={[{ nodes: [{ id: nodeId, name: nodeName }], checks: [check], items: [name] }]}
          onDone={close}
          onClose={close}
        />
      )}
    </li>
  );
}
