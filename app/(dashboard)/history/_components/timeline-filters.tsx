'use client';
import { CalendarClock } from 'lucide-react';
import dynamic from 'next/dynamic';
import { useState } from 'react';
import type { TimeRange } from '@/app/_components/chart/time-range';
import { timeRangeText } from '@/app/_components/chart/time-range-text';
import { UnlinkChip } from '@/app/_components/fleet-filter';
import { GroupSetField } from '@/app/_components/group-set-field';
import { NodePicker } from '@/app/_components/node-picker';
import { Button } from '@/app/_components/ui/button';
import { Chip } from '@/app/_components/ui/chip';
import { FilterBar } from '@/app/_components/ui/filter-bar';
import { SelectField } from '@/app/_components/ui/select-field';
import { shownNowMs } from '@/app/_lib/now';
import { DAY_MS } from '@/common/base/duration';
import { TIMELINE_TOPICS, type TimelineTopic } from '@/common/fleet/timeline';
import type { TimelineParams } from './timeline-params';

const TimeDialog = dynamic(
  () => import('@/app/_components/chart/time-dialog').then((module) => module.TimeDialog),
  { ssr: false },
);

const WORDS: Readonly<Record<TimelineTopic, string>> = {
  state: 'States',
  alert: 'Alerts',
  silence: 'Silences',
  membership: 'Membership',
  group: 'Groups',
  push: 'Deployments',
  rule: 'Rules',
  generator: 'Generators',
  execution: 'Executions',
  login: 'Sign-ins',
};

interface TimelineFiltersProps {
  readonly params: TimelineParams;
  readonly zones: readonly string[];
  readonly onChange: (
    change: {
      readonly [Name in keyof TimelineParams]?: TimelineParams[Name] | null;
    },
  ) => void;
}

/** Filters by event kind, scope and time. */
export function TimelineFilters({ params, zones, onChange }: TimelineFiltersProps) {
  const [choosing, setChoosing] = useState(false);
  const { kind, node, group, zone, from, to } = params;
  const time = rangeOf(params);
  const toggle = (topic: TimelineTopic) =>
    onChange({
      kind: kind.includes(topic) ? kind.filter((one) => one !== topic) : [...kind, topic],
    });
  return (
    <FilterBar isActive={kind.length > 0 || [node, group, zone, from, to].some(Boolean)}>
      <div className="flex w-full flex-wrap gap-1.5">
        {TIMELINE_TOPICS.map((topic) => (
          <Chip key={topic} pressed={kind.includes(topic)} onPress={() => toggle(topic)}>
            {WORDS[topic]}
          </Chip>
        ))}
      </div>
      <div className="flex w-full flex-wrap items-start gap-2">
        <GroupSetField
          label="Node groups"
          placeholder="Groups: web & !db"
          value={group}
          onChange={(next) => onChange({ group: next })}
          className="w-full sm:w-64"
        />
        {node === null && (
          <div className="w-full sm:w-52">
            <NodePicker isInline node={undefined} onPick={({ id }) => onChange({ node: id })} />
          </div>
        )}
        {zones.length > 0 && (
          <SelectField
            label="Zone"
            isInline
            options={[
              { value: '', label: 'All zones' },
              ...[...new Set(['default', ...zones])].map((name) => ({ value: name, label: name })),
            ]}
            value={zone ?? ''}
            onChange={(next) => onChange({ zone: next === '' ? null : next })}
          />
        )}
        <Button icon={CalendarClock} onClick={() => setChoosing(true)}>
          {from === null && to === null ? 'Any time' : timeRangeText(time)}
        </Button>
        {(from !== null || to !== null) && (
          <UnlinkChip onPress={() => onChange({ from: null, to: null })}>Time</UnlinkChip>
        )}
        {node !== null && (
          <UnlinkChip onPress={() => onChange({ node: null })}>One node</UnlinkChip>
        )}
      </div>
      {choosing && (
        <TimeDialog
          time={time}
          onTime={(next) => {
            if (next.kind === 'fixed') onChange({ from: next.fromMs, to: next.toMs });
          }}
          onClose={() => setChoosing(false)}
        />
      )}
    </FilterBar>
  );
}

/** An open-ended range is shown relative to today. */
function rangeOf({ from, to }: TimelineParams): TimeRange {
  if (from === null && to === null) return { kind: 'last', durationMs: DAY_MS };
  const toMs = to ?? shownNowMs();
  return { kind: 'fixed', fromMs: from ?? toMs - DAY_MS, toMs };
}
