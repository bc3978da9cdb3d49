'use client';
import { useEffect } from 'react';
import { createStore, useStore } from '@/app/_lib/store';
import type { TimeRange } from './time-range';

const shown = createStore<TimeRange | null>(null);

/** Publishes the page's time range while the component is mounted. */
export function usePublishTime(time: TimeRange): void {
  useEffect(() => {
    shown.set(time);
    return () => shown.set(null);
  }, [time]);
}

/** The page's chart time range; null if it has no charts. */
export const usePageTimeRange = () => useStore(shown, null);
