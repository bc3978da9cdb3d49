'use client';
import { CalendarClock } from 'lucide-react';
import { useQueryStates } from 'nuqs';
import { type ReactElement, useState } from 'react';
import { TimeDialog } from '@/app/_components/chart/time-dialog';
import type { TimeRange } from '@/app/_components/chart/time-range';
import { timeRangeText } from '@/app/_components/chart/time-range-text';
import { UnlinkChip } from '@/app/_components/fleet-filter';
import { GroupSetField } from '@/app/_components/group-set-field';
import { Button } from '@/app/_components/ui/button';
import { FilterBar } from '@/app/_components/ui/filter-bar';
import { QueryField } from '@/app/_components/ui/query-field';
import { SelectField } from '@/app/_components/ui/select-field';
import { shownNowMs } from '@/app/_lib/now';
import { DAY_MS } from '@/common/base/duration';
import { TIMELINE_TOPICS, type TimelineTopic } from '@/common/fleet/timeline';
import { type HistoryParams, historyParams } from './history-params';

const TOPIC_LABELS: Readonly<Record<TimelineTopic, string>> = {
  state: 'Status changes',
  alert: 'Alerts',
  silence: 'Silences',
  membership: 'Membership',
  group: 'Groups',
  push: 'Deployments',
  rule: 'Rules',
  generator: 'Generators',
  host: 'Packages and files',
  execution: 'Executions',
  login: 'Sign-ins',
};

/** Filters that links set. */
const LINKED = ['node', 'service', 'check', 'zone', 'about'] as const;

/** Filters by text, event kind, node groups and time. */
export function HistoryFilters({ isOfNode }: { readonly isOfNode: boolean }): ReactElement {
  const [params, change] = useQueryStates(historyParams, { history: 'push', shallow: false });
  const [choosing, setChoosing] = useState(false);
  const { q, kind, group, from, to } = params;
  const hasTime = from !== null || to !== null;
  const linked = LINKED.filter((name) => params[name] !== null);
  const kinds = [
    [],
    ...TIMELINE_TOPICS.map((topic) => [topic]),
    ...(kind.length > 1 ? [kind] : []),
  ];
  return (
    <FilterBar
      isActive={kind.length + linked.length > 0 || group !== '' || hasTime}
      query={
        <QueryField
          label="Filter the history"
          placeholder="Event, node or author"
          value={q}
          onChange={(next) => void change({ q: next }, { history: 'replace' })}
        />
      }
    >
      <SelectField
        label="Show"
        isInline
        options={kinds.map((topics) => ({
          value: topics.join(),
          label: topics.map((topic) => TOPIC_LABELS[topic]).join(', ') || 'All events',
        }))}
        value={kind.join()}
        onChange={(next) => void change({ kind: historyParams.kind.parse(next) })}
      />
      {!isOfNode && (
        <GroupSetField
          label="Node groups"
          placeholder="Groups: web & !db"
          value={group}
          onChange={(next) => void change({ group: next })}
          className="w-full sm:w-52"
        />
      )}
      <Button icon={CalendarClock} onClick={() => setChoosing(true)}>
        {hasTime ? timeRangeText(rangeOf(params)) : 'Any time'}
      </Button>
      {hasTime && (
        <UnlinkChip onPress={() => void change({ from: null, to: null })}>Time</UnlinkChip>
      )}
      {linked.map((name) => (
        <UnlinkChip key={name} onPress={() => void change({ [name]: null })}>
          <span className="text-ink-3 capitalize">{name}</span>
          <span className="max-w-48 truncate">{params[name]}</span>
        </UnlinkChip>
      ))}
      {choosing && (
        <TimeDialog
          time={rangeOf(params)}
          onTime={(next) => next.kind === 'fixed' && change({ from: next.fromMs, to: next.toMs })}
          onClose={() => setChoosing(false)}
        />
      )}
    </FilterBar>
  );
}

/** An open-ended range is shown relative to today. */
function rangeOf({ from, to }: HistoryParams): TimeRange {
  if (from === null && to === null) return { kind: 'last', durationMs: DAY_MS };
  const toMs = to ?? shownNowMs();
  return { kind: 'fixed', fromMs: from ?? toMs - DAY_MS, toMs };
}
