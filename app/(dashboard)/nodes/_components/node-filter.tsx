'use client';
import { byLabel } from '@/app/_components/counter';
import { UnlinkChip } from '@/app/_components/fleet-filter';
import { GroupSetField } from '@/app/_components/group-set-field';
import { useSummary } from '@/app/_components/problem-summary';
import { Chip } from '@/app/_components/ui/chip';
import { FilterBar } from '@/app/_components/ui/filter-bar';
import { statusLook } from '@/app/_components/ui/node-status';
import { QueryField } from '@/app/_components/ui/query-field';
import { StatusIcon } from '@/app/_components/ui/status';
import { formatCount } from '@/common/base/format';
import type { NodeParams } from './node-params';

export type FilterChange = Partial<Pick<NodeParams, 'q' | 'group' | 'state' | 'health' | 'page'>>;

interface NodeFilterProps {
  readonly params: NodeParams;
  readonly onChange: (change: FilterChange) => void;
}

/** Filters by text, health (with counts) and group set. */
export function NodeFilter({ params, onChange }: NodeFilterProps) {
  const labels = byLabel(useSummary().sections.nodes);
  const show = (health: NodeParams['health']) => onChange({ health, state: null, page: 0 });
  return (
    <FilterBar
      isActive={(params.state ?? params.health) !== null || params.group !== null}
      query={
        <QueryField
          value={params.q}
          onChange={(q) => onChange({ q, page: 0 })}
          label="Filter nodes"
          placeholder="Filter by name, system or group"
        />
      }
    >
      <Chip pressed={(params.state ?? params.health) === null} onPress={() => show(null)}>
        All
      </Chip>
      {labels.map(({ label, kind, isMuted, word, count }) => (
        <Chip
          key={label}
          pressed={params.health === label}
          onPress={() => show(params.health === label ? null : label)}
        >
          <StatusIcon kind={kind} isMuted={isMuted} />
          {word} <span className="text-ink-3">{formatCount(count)}</span>
        </Chip>
      ))}
      {params.state !== null && (
        <UnlinkChip onPress={() => show(null)}>{statusLook(params.state).word}</UnlinkChip>
      )}
      <GroupSetField
        label="In groups"
        placeholder="Groups: debian & !db"
        value={params.group ?? ''}
        onChange={(group) => onChange({ group: group === '' ? null : group, page: 0 })}
        className="w-full sm:w-64"
      />
    </FilterBar>
  );
}
