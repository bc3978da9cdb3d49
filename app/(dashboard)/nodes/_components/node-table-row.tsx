'use client';
import Link from 'next/link';
import { parseAsString, useQueryState } from 'nuqs';
import { Badge } from '@/app/_components/ui/badge';
import { CheckNumbers } from '@/app/_components/ui/check-numbers';
import { MaintenanceMark } from '@/app/_components/ui/maintenance-mark';
import { NodeHealth } from '@/app/_components/ui/node-health';
import { RelativeTime } from '@/app/_components/ui/relative-time';
import { RowCheckbox } from '@/app/_components/ui/row-checkbox';
import { RowTh, Td } from '@/app/_components/ui/table';
import { cx } from '@/app/_lib/cx';
import { useNow } from '@/app/_lib/now';
import { formatLoad, NOT_KNOWN } from '@/common/base/format';
import { groupsInOrder, type NodeRow, nodeStatus } from '@/common/fleet/node';
import { StatusReason } from './status-reason';
import type { Density } from './use-density';
import { CpuUse, DiskUse, MemoryUse } from './vital-use';

const SHOWN_MAX = 2;

/** A node's groups, each linking to its members. */
function GroupBadges({ groups }: { groups: readonly string[] }) {
  const [, setGroup] = useQueryState('group', parseAsString.withOptions({ history: 'push' }));
  const hidden = groups.slice(SHOWN_MAX);
  return (
    <span className="flex gap-1">
      {groups.slice(0, SHOWN_MAX).map((group) => (
        <button
          key={group}
          type="button"
          title={`Only nodes in ${group}`}
          onClick={() => void setGroup(group)}
          className="flex min-w-0 rounded-sm transition-colors hover:brightness-95"
        >
          <Badge>{group}</Badge>
        </button>
      ))}
      {hidden.length > 0 && (
        <span title={hidden.join(', ')} className="text-small leading-5 text-ink-3">
          +{hidden.length}
        </span>
      )}
    </span>
  );
}

interface NodeTableRowProps {
  readonly row: NodeRow;
  readonly rowIndex: number;
  readonly density: Density;
  readonly isMarked: boolean;
  readonly isSelected: boolean;
  readonly onSelect: (isSelected: boolean) => void;
}

const HEIGHTS: Readonly<Record<Density, string>> = {
  comfortable: '*:h-11',
  compact: '*:h-9 *:py-1',
  dense: '*:h-7 *:py-0',
};

export function NodeTableRow(props: NodeTableRowProps) {
  const { row, rowIndex, density, isMarked, isSelected, onSelect } = props;
  const status = useNow((nowMs) => nodeStatus(row, nowMs));
  const { vitals } = row;
  return (
    <tr
      aria-rowindex={rowIndex}
      className={cx(
        'group',
        HEIGHTS[density],
        isMarked ? '*:bg-accent-tint' : '*:bg-surface hover:*:bg-hover',
        status !== 'live' && '*:text-ink-3 [&_.fill-meter]:fill-ink-3',
      )}
    >
      <RowTh className="sticky left-0 z-[1] max-w-48 min-[105rem]:max-w-64">
        <div className="flex items-center gap-3">
          <RowCheckbox label={`Select ${row.name}`} isOn={isSelected} onChange={onSelect} />
          <div className="min-w-0">
            <Link
              id={`node-${row.id}`}
              href={`/nodes/${row.id}`}
              title={row.name}
              prefetch={false}
              className="touch-target block truncate rounded-sm font-medium text-ink hover:underline"
            >
              {row.name}
            </Link>
            {row.hostname !== row.name && density === 'comfortable' && (
              <span className="block truncate text-small leading-4 text-ink-3">{row.hostname}</span>
            )}
          </div>
        </div>
      </RowTh>
      <Td>
        <NodeHealth node={row} />
      </Td>
      <Td>
        <Link
          href={`/nodes/${row.id}/checks`}
          prefetch={false}
          className="touch-target rounded-sm hover:underline"
        >
          <CheckNumbers
            counts={row.checks}
            handled={row.handledCheckStates}
            isOld={status !== 'live'}
          />
        </Link>
      </Td>
      <Td className="whitespace-nowrap">
        <StatusReason node={row} />
        <MaintenanceMark short maintenance={row.maintenance} />
      </Td>
      {/* Takes the width that the other columns leave. */}
      <Td className="w-full max-w-0 min-w-20">
        <GroupBadges groups={groupsInOrder(row)} />
      </Td>
      <Td>
        <CpuUse nodeId={row.id} vitals={vitals} />
      </Td>
      <Td>
        <MemoryUse nodeId={row.id} vitals={vitals} />
      </Td>
      <Td>
        <DiskUse nodeId={row.id} vitals={vitals} />
      </Td>
      <Td numeric>{formatLoad(vitals.load1)}</Td>
      <Td className="whitespace-nowrap">
        {row.deviceState === undefined ? row.agentVersion || NOT_KNOWN : 'SNMP'}
        <span className="block text-small text-ink-3">{row.agentCommit}</span>
      </Td>
      <Td numeric className="whitespace-nowrap">
        {row.lastReportMs === null ? NOT_KNOWN : <RelativeTime atMs={row.lastReportMs} short />}
      </Td>
    </tr>
  );
}
