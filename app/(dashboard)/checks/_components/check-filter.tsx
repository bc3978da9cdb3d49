'use client';
import { FleetFilter, UnlinkChip } from '@/app/_components/fleet-filter';
import { useSummary } from '@/app/_components/problem-summary';
import { Chip } from '@/app/_components/ui/chip';
import { SelectField } from '@/app/_components/ui/select-field';
import { StatusIcon } from '@/app/_components/ui/status';
import { CHECK_STATES_BY_RANK, PROBLEM_STATES, sumOfCounts } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import { formatCount } from '@/common/base/format';
import { HEALTH_STATES } from '@/common/base/health';
import type { CheckPage } from '@/common/monitoring/check-view';
import { type CheckChange, type CheckParams, isAll, isDefaultFilter } from './check-params';

const GROUPINGS = [
  { value: 'list', label: 'None' },
  { value: 'state', label: 'State' },
  { value: 'check', label: 'Check' },
  { value: 'node', label: 'Node' },
  { value: 'group', label: 'Group' },
  { value: 'pack', label: 'Pack' },
] as const;

interface CheckFilterProps {
  readonly params: CheckParams;
  readonly page: CheckPage | undefined;
  readonly onChange: (change: CheckChange) => void;
}

/** Filters by text, group set expression, state (with counts) and any scope set by a link. */
export function CheckFilter({ params, page, onChange }: CheckFilterProps) {
  const linked = [
    { name: 'check', label: 'Check', value: params.check },
    { name: 'pack', label: 'Pack', value: params.pack },
    { name: 'node', label: 'Node', value: params.node },
  ] as const;
  return (
    <FleetFilter
      of="checks"
      isActive={
        !isDefaultFilter(params) || params.silent !== 'any' || params.all || params.view !== 'list'
      }
      placeholder="Check, node or output"
      params={params}
      onChange={onChange}
      linked={linked}
      onUnlink={(name) => onChange({ [name]: null })}
    >
      <SelectField
        isInline
        label="Group by"
        options={GROUPINGS}
        value={params.view}
        onChange={(view) => onChange({ view })}
      />
      {params.view === 'list' && <StateChips params={params} page={page} onChange={onChange} />}
      <SilentChip params={params} page={page} onChange={onChange} />
      {params.all && (
        <UnlinkChip onPress={() => onChange({ all: false })}>Include not applicable</UnlinkChip>
      )}
    </FleetFilter>
  );
}

function StateChips({ params, page, onChange }: CheckFilterProps) {
  const { counts, silent } = page ?? {};
  const count = (states: readonly CheckState[]) =>
    counts === undefined || silent === undefined ? undefined : sumOfCounts(counts, states);
  const { checks } = useSummary().sections;
  const isHandled = (state: CheckState) =>
    !checks.some((one) => one.state === state && one.handling === null);
  const shown = CHECK_STATES_BY_RANK.filter(
    (state) => (counts?.[state] ?? 0) > 0 || params.state.join() === state,
  );
  return (
    <>
      <Chip
        pressed={isDefaultFilter(params)}
        onPress={() => onChange({ state: [...PROBLEM_STATES] })}
      >
        Failing <Count of={count(PROBLEM_STATES)} />
      </Chip>
      {shown.map((state) => (
        <Chip
          key={state}
          pressed={params.state.join() === state}
          onPress={() => onChange({ state: [state] })}
        >
          <StatusIcon kind={HEALTH_STATES[state].kind} isMuted={isHandled(state)} />
          {HEALTH_STATES[state].word} <Count of={count([state])} />
        </Chip>
      ))}
      <Chip pressed={isAll(params)} onPress={() => onChange({ state: [] })}>
        All <Count of={count(CHECK_STATES_BY_RANK)} />
      </Chip>
    </>
  );
}

function SilentChip({ params: { silent }, page, onChange }: CheckFilterProps) {
  const old = page === undefined ? 0 : sumOfCounts(page.silent);
  if (old === 0 && silent === 'any') return null;
  return (
    <Chip
      pressed={silent === 'only'}
      onPress={() => onChange({ silent: silent === 'only' ? 'any' : 'only' })}
    >
      <StatusIcon kind="stale" />
      Nodes without data <Count of={old} />
    </Chip>
  );
}

function Count({ of }: { readonly of: number | undefined }) {
  return of === undefined ? null : <span className="text-ink-3">{formatCount(of)}</span>;
}
