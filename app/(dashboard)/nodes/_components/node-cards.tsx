'use client';
import Link from 'next/link';
import type { ReactNode } from 'react';
import { Badge } from '@/app/_components/ui/badge';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { useFirstScreen } from '@/app/_lib/use-first-screen';
import { formatLoad } from '@/common/base/format';
import { groupsInOrder, type NodeRow, nodeStatus } from '@/common/fleet/node';
import { CpuUse, DiskUse, MemoryUse } from './vital-use';

const FIRST_SCREEN_CARDS = 5;

/** The list on phones. */
export function NodeCards({ rows }: { rows: readonly NodeRow[] }) {
  const shown = useFirstScreen(rows, FIRST_SCREEN_CARDS);
  return (
    <ul className="flex flex-col gap-2 sm:hidden">
      {shown.map((row) => (
        <NodeCard key={row.id} row={row} />
      ))}
    </ul>
  );
}

function NodeCard({ row }: { row: NodeRow }) {
  const isLive = useNow((nowMs) => nodeStatus(row, nowMs) === 'live');
  const { vitals, lastReportMs } = row;
  return (
    <li
      className={cx(
        'relative rounded-lg border border-line bg-surface p-3',
        !isLive && 'text-ink-3 [&_.fill-meter]:fill-ink-3',
      )}
    >
      <div className="flex items-center gap-2">
        <Link
          href={`/nodes/${row.id}`}
          prefetch={false}
          className="min-w-0 truncate font-medium text-ink after:absolute after:inset-0"
        >
          {row.name}
        </Link>
        <span className="ml-auto flex shrink-0 items-center gap-2">
          <MaintenanceMark short maintenance={row.maintenance} />
          <NodeHealth node={row} />
        </span>
      </div>
      <dl className="mt-2.5 grid grid-cols-3 gap-3">
        <Vital name="CPU">
          <CpuUse nodeId={row.id} vitals={{ ...vitals, cpuCount: null }} />
        </Vital>
        <Vital name="Memory">
          <MemoryUse nodeId={row.id} vitals={{ ...vitals, memoryTotalBytes: null }} />
        </Vital>
        <Vital name="Disk">
          <DiskUse
            nodeId={row.id}
            vitals={{ ...vitals, diskTotalBytes: null, diskUsedBytes: null }}
          />
        </Vital>
      </dl>
      <div className="mt-2.5 flex flex-wrap items-center gap-x-2 gap-y-1 text-small text-ink-3">
        {/* Overflow wraps to a hidden second line. */}
        <span className="flex h-5 min-w-0 flex-wrap gap-x-2 overflow-hidden">
          {groupsInOrder(row)
            .slice(0, 3)
            .map((group) => (
              <Badge key={group}>{group}</Badge>
            ))}
        </span>
        <CheckNumbers counts={row.checks} handled={row.handledCheckStates} isOld={!isLive} />
        <span className="ml-auto whitespace-nowrap">
          load {formatLoad(vitals.load1)}
          {lastReportMs !== null && (
            <>
              {' · '}
              <RelativeTime atMs={lastReportMs} short />
            </>
          )}
        </span>
      </div>
    </li>
  );
}

function Vital({ name, children }: { name: string; children: ReactNode }) {
  return (
    <div className="min-w-0">
      <dt className="text-small text-ink-3">{name}</dt>
      <dd className="*:min-w-0">{children}</dd>
    </div>
  );
}
