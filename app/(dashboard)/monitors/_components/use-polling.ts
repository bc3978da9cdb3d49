'use client';

import { usePausedAtMs } from '@/app/_lib/live-store';

const REFRESH_MS = 3_000;

/** Query options that refresh monitor data unless live updates are paused. */
export function usePolling(): { gcTime: number; refetchInterval: number | false } {
  return { gcTime: 0, refetchInterval: usePausedAtMs() === null && REFRESH_MS };
}
