'use client';
import { History } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import { ForgetItemButton } from '@/app/_components/forget-item-button';
import { ConfigureCheck } from '@/app/_components/thresholds/edit-thresholds';
import { IconButton } from '@/app/_components/ui/button';
import { CheckStatus } from '@/app/_components/ui/check-status';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { useNow } from '@/app/_lib/now';
import { useMayEdit } from '@/app/_lib/role';
import { SilenceButton } from '@/app/(dashboard)/alerts/_components/silence-button';
import { isProblem } from '@/common/base/check-state';
import { nodeStatus } from '@/common/fleet/node';
import type { ItemStatus } from '@/common/monitoring/check-status';
import type { CheckRow } from '@/common/monitoring/check-view';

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
  const [showsHistory, setShowsHistory] = useState(false);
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
          onClick={() => setShowsHistory(true)}
        />
        {mayEdit && (
          <SilenceButton
            nodes={[{ id: nodeId, name: nodeName }]}
            checks={[check]}
            items={[name]}
            iconFor={name}
          />
        )}
        <ConfigureCheck check={check} nodeId={nodeId} mount={name} iconFor={name} />
      </div>
      {showsHistory && (
        <ItemHistory
          nodeId={nodeId}
          check={check}
          item={name}
          onClose={() => setShowsHistory(false)}
        />
      )}
    </li>
  );
}
