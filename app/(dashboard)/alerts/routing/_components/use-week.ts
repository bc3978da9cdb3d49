'use client';
import { useQueryStates } from 'nuqs';
import { useSyncExternalStore } from 'react';
import { isKnownTimeZone, localTimeZone } from '@/common/base/time-zone';
import { weekParams } from './week-params';

/** The week view's parameters. The browser's zone is undefined on the server. */
export function useWeek() {
  const [params, setParams] = useQueryStates(weekParams, { scroll: false });
  const ownZone = useSyncExternalStore(
    () => () => undefined,
    localTimeZone,
    () => undefined,
  );
  const timeZone = params.zone !== '' && isKnownTimeZone(params.zone) ? params.zone : ownZone;
  const change = (wanted: Partial<typeof params>): void => void setParams(wanted);
  return { params, change, ownZone, timeZone };
}

export type Week = ReturnType<typeof useWeek>;
