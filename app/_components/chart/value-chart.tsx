'use client';
import { useQuery } from '@tanstack/react-query';
import { useMemo, useState } from 'react';
import { ChartCard } from '@/app/_components/chart/chart-card';
import type { TimeRange } from '@/app/_components/chart/time-range';
import { shownNowMs } from '@/app/_lib/now';
import { useTRPC } from '@/app/_lib/trpc';
import type { CheckMember } from '@/app/(dashboard)/alerts/[id]/_components/prepare-incident';
import { timeAround } from '@/app/(dashboard)/alerts/[id]/_components/time-around';
import { useCollectors } from '@/app/(dashboard)/nodes/[nodeId]/_components/use-collectors';
import { useSeriesRows } from '@/app/(dashboard)/nodes/[nodeId]/_components/use-series-rows';
import type { IncidentDetail } from '@/common/alerting/incident';
import { valueLineOf } from './value-line';
import { valueSpecOf } from './value-spec';

interface ValueChartProps {
  readonly member: CheckMember;
  readonly incident: Pick<IncidentDetail, 'openedMs' | 'closedMs'>;
}

/** Charts the failing value with its thresholds. Renders nothing if it has no series. */
export function ValueChart({ member: { nodeId, check, item }, incident }: ValueChartProps) {
  const trpc = useTRPC();
  const { data: why } = useQuery(
    trpc.checks.explain.queryOptions({ nodeId, check, item }, { gcTime: 0, retry: false }),
  );
  const rows = useSeriesRows(nodeId);
  const collectors = useCollectors(nodeId, NONE);
  const [time, setTime] = useState<TimeRange>(() => timeAround(incident, shownNowMs()));
  const parts = why?.parts;
  const spec = useMemo(() => {
    const line = parts === undefined ? undefined : valueLineOf(parts, item);
    return line === undefined ? undefined : valueSpecOf(check, line, rows);
  }, [parts, rows, check, item]);
  if (spec === undefined) return null;
  return (
    <ChartCard
      nodeId={nodeId}
      spec={spec}
      collector={collectors.find(({ collector }) => collector === spec.collector)}
      time={time}
      onTime={setTime}
    />
  );
}

const NONE = [] as const;
