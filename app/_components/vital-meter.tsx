'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement, ReactNode } from 'react';
import { createContext, useContext, useMemo } from 'react';
import { usePausedAtMs } from '@/app/_lib/live-store';
import { useTRPC } from '@/app/_lib/trpc';
import type { VitalState } from '@/common/monitoring/check-view';
import { Meter } from './ui/meter';
import { STATUS_TEXT } from './ui/status';

const REFRESH_MS = 5_000;
const States = createContext<ReadonlyMap<string, VitalState['state']>>(new Map());

/** Loads the threshold states for all vital meters below it. */
export function VitalStates({ children }: { children: ReactNode }) {
  const paused = usePausedAtMs() !== null;
  const { data } = useQuery(
    useTRPC().checks.vitals.queryOptions(undefined, {
      refetchInterval: paused ? false : REFRESH_MS,
    }),
  );
  const states = useMemo(
    () => new Map(data?.map(({ nodeId, vital, state }) => [`${nodeId} ${vital}`, state])),
    [data],
  );
  return <States value={states}>{children}</States>;
}

interface VitalMeterProps {
  readonly nodeId: string;
  readonly vital: VitalState['vital'];
  readonly percent: number | null;
  readonly className?: string;
}

/** A bar coloured by the node's own thresholds. */
export function VitalMeter({ nodeId, vital, ...meter }: VitalMeterProps) {
  return <Meter {...meter} state={useContext(States).get(`${nodeId} ${vital}`)} />;
}

/** A value coloured like its bar. */
export function VitalText({
  nodeId,
  vital,
  children,
}: Pick<VitalMeterProps, 'nodeId' | 'vital'> & { children: ReactNode }): ReactElement {
  const state = useContext(States).get(`${nodeId} ${vital}`);
  return <span className={state && STATUS_TEXT[state]}>{children}</span>;
}
