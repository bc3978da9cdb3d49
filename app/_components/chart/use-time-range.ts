'use client';
import { parseAsInteger, parseAsString, useQueryStates } from 'nuqs';
import { useCallback, useMemo } from 'react';
import { parseTimeRange, type TimeRange, timeRangeParams } from './time-range';

/** The page's time range, stored in the URL and browser history. */
export function useTimeRange(
  defaultRange: string | null = null,
): readonly [TimeRange, (range: TimeRange) => void] {
  const [{ range, from, to }, setParams] = useQueryStates(
    { range: parseAsString, from: parseAsInteger, to: parseAsInteger },
    { history: 'push', scroll: false },
  );
  const time = useMemo(
    () => parseTimeRange({ range: range ?? defaultRange, from, to }),
    [range, defaultRange, from, to],
  );
  const onTime = useCallback(
    (next: TimeRange) => void setParams(timeRangeParams(next)),
    [setParams],
  );
  return [time, onTime];
}
