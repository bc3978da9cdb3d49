'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Card } from '@/app/_components/ui/card';
import { Status } from '@/app/_components/ui/status';
import { useTRPC } from '@/app/_lib/trpc';
import { formatNumber } from '@/common/base/format';
import type { CustomCheck } from '@/common/monitoring/custom-check';

interface CurrentValuesProps extends Pick<CustomCheck, 'direction' | 'warning' | 'critical'> {
  readonly query: string;
}

const SHOWN_MAX = 12;

/** The query's series now, closest to alerting first, with the state that each would have. */
export function CurrentValues({ query, direction, warning, critical }: CurrentValuesProps) {
  const sign = direction === 'above' ? 1 : -1;
  const stateOf = (value: number) => {
    const isBeyond = (limit: number | null) => limit !== null && sign * value > sign * limit;
    if (isBeyond(critical)) return 'critical';
    return isBeyond(warning) ? 'warning' : 'ok';
  };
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
  if (!isFetching && asked !== text) setAsked(text);
  const rule = query.trim() === '' ? undefined : data?.[0]?.rules[0];
  const problem = error?.message.replace(/^.*?\.expr: /, '') ?? rule?.lastError;
  const series = (rule?.alerts ?? [])
    .map(({ labels: { alertname: _, ...labels }, value }) => ({
      name: Object.values(labels).join(' ') || 'Result',
      value: Number(value),
    }))
    .sort((a, b) => sign * (b.value - a.value));
  const firing = series.filter(({ value }) => stateOf(value) !== 'ok').length;
  const empty =
    rule === undefined
      ? 'Select a metric to see its current values.'
      : 'No series has a recent value.';
  return (
    <Card
      title="Current values"
      note={series.length > 0 && `${firing} of ${series.length} in the fleet would alert`}
    >
      {problem ? (
        <p className="text-critical [overflow-wrap:anywhere]">{problem}</p>
      ) : (
        series.length === 0 && <p className="text-ink-2">{empty}</p>
      )}
      <ul className="flex flex-col gap-2">
        {series.slice(0, SHOWN_MAX).map(({ name, value }) => (
          <li key={name} className="flex items-center gap-3">
            <span className="min-w-0 flex-1 truncate">{name}</span>
            {formatNumber(value, 2)}
            <Status kind={stateOf(value)} className="w-20" />
          </li>
        ))}
      </ul>
    </Card>
  );
}
