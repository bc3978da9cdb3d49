'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useTRPC } from '@/app/_lib/trpc';
import { LatencyChart } from './latency-chart';
import { OutageList } from './outage-list';
import { usePolling } from './use-polling';

/** A monitor's latency and outages, for its alert. Empty once the monitor is removed. */
export function MonitorContext({ name }: { name: string }): ReactElement | null {
  const { refetchInterval } = usePolling();
  const { data, error } = useQuery(
    useTRPC().monitors.get.queryOptions(
      { name },
      {
        refetchInterval: ({ state }) => state.error?.data?.code !== 'NOT_FOUND' && refetchInterval,
      },
    ),
  );
  if (error !== null || data?.definition == null) return null;
  return (
    <>
      {data.definition.type !== 'heartbeat' && (
        <LatencyChart monitor={data} interval={data.definition.interval} />
      )}
      <OutageList outages={data.outages} />
    </>
  );
}
