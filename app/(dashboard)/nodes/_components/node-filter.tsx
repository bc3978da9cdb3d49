'use client';
import { GroupSetField } from '@/app/_components/group-set-field';
import { Chip } from '@/app/_components/ui/chip';
import { FilterBar } from '@/app/_components/ui/filter-bar';
import { NODE_STATUS } from '@/app/_components/ui/node-status';
import { QueryField } from '@/app/_components/ui/query-field';
import { StatusIcon } from '@/app/_components/ui/status';
import { formatCount } from '@/common/base/format';
import type { NodePage, NodeStatusName } from '@/common/fleet/node';
import type { NodeParams } from './node-params';
import { sumOf, visibleStatuses } from './prepare-statuses';

export type FilterChange = Partial<Pick<NodeParams, 'q' | 'group' | 'state' | 'page'>>;

interface NodeFilterProps {
  readonly params: NodeParams;
  readonly page: NodePage;
  readonly onChange: (change: FilterChange) => void;
}

/** Filters by text, state (with counts) and group set. */
export function NodeFilter({ params, page, onChange }: NodeFilterProps) {
  const toState = (state: NodeStatusName | null) => onChange({ state, page: 0 });
  return (
    <FilterBar
      isActive={params.state !== null || params.group !== null}
      query={
        <QueryField
          value={params.q}
          onChange={(q) => onChange({ q, page: 0 })}
          label="Filter nodes"
          placeholder="Filter by name, system or group"
        />
      }
    >
      <Chip pressed={params.state === null} onPress={() => toState(null)}>
        All <Count of={sumOf(page.counts)} />
      </Chip>
      {visibleStatuses(page.counts, params.state).map((state) => (
        <Chip
          key={state}
          pressed={params.state === state}
          onPress={() => toState(params.state === state ? null : state)}
        >
          <StatusIcon kind={NODE_STATUS[state].kind} />
          {NODE_STATUS[state].word} <Count of={page.counts[state]} />
        </Chip>
      ))}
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

function Count({ of }: { of: number }) {
  return <span className="text-ink-3">{formatCount(of)}</span>;
}
