'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Card } from '@/app/_components/ui/card';
import { Status } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import { formatNumber, formatValue } from '@/common/base/format';
import type { Unit } from '@/common/base/metric';
import { previewState, type Thresholds } from './check-preview';

interface CurrentValuesProps extends Thresholds {
  readonly query: string;
  /** The nodes that the check applies to, as a target expression. */
  readonly targets: string;
  readonly unit: Unit;
}

const SHOWN_MAX = 12;

/** The query's series now, closest to alerting first, with the state that each would have. */
export function CurrentValues({ query, targets, unit, ...thresholds }: CurrentValuesProps) {
  const sign = thresholds.direction === 'above' ? 1 : -1;
  // Evaluated as a rule without a threshold, so that every series is returned.
  const text = JSON.stringify({
    groups: [{ name: 'preview', rules: [{ alert: 'preview', expr: query }] }],
  });
  const [asked, setAsked] = useState(text);
  const isAsking = query.trim() !== '' && asked === text;
  const { data, error, isFetching } = useQuery(
    useTRPC().metrics.previewRules.queryOptions(
      { text: asked },
      {
        enabled: isAsking,
        retry: false,
        placeholderData: keepPreviousData,
        refetchInterval: 10_000,
      },
    ),
  );
  const nodes = useQuery(
    useTRPC().exec.targets.queryOptions(
      { groups: targets },
      { enabled: !['', '*'].includes(targets), retry: false },
    ),
  );
  const names = new Set(nodes.data?.map(({ name }) => name));
  if (!isFetching && asked !== text) setAsked(text);
  const rule = query.trim() === '' ? undefined : data?.[0]?.rules[0];
  const problem =
    error?.message.replace(/^.*?\.expr: /, '') ?? nodes.error?.message ?? rule?.lastError;
  const series = (rule?.alerts ?? [])
    .filter(({ labels }) => targets === '*' || names.has(labels.node ?? ''))
    .map(({ labels: { alertname: _, ...labels }, value }) => ({
      name: Object.values(labels).join(' ') || 'Result',
      value: Number(value),
      state: previewState(Number(value), thresholds),
    }))
    .sort((a, b) => sign * (b.value - a.value));
  const firing = series.filter(({ state }) => state === 'warning' || state === 'critical').length;
  const note =
    series[0]?.state === undefined
      ? 'enter a threshold to see which would alert'
      : `${firing} of ${series.length} would alert`;
  const empty =
    rule === undefined
      ? 'Select a metric to see its current values.'
      : 'No selected node has a recent value.';
  return (
    <Card title="Current values" note={series.length > 0 && note}>
      {problem ? (
        <p className="text-critical [overflow-wrap:anywhere]">{problem}</p>
      ) : (
        series.length === 0 && <p className="text-ink-2">{empty}</p>
      )}
      <ul className="flex flex-col gap-2">
        {series.slice(0, SHOWN_MAX).map(({ name, value, state }) => (
          <li key={name} className="flex items-center gap-3">
            <span className="min-w-0 flex-1 truncate">{name}</span>
            {unit === 'count' ? formatNumber(value, 2) : formatValue(value, unit)}
            {state !== undefined && <Status kind={state} className="w-20" />}
          </li>
        ))}
      </ul>
    </Card>
  );
}
