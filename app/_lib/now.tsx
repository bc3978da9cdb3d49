'use client';
import { createContext, type ReactNode, useContext, useSyncExternalStore } from 'react';
import { clockSkewMs } from './clock-skew';
import { onPauseChange, pausedAtMs } from './live-store';

const TICK_MS = 1_000;

const NowAtServer = createContext(0);

let skewMs: number | undefined;
let tickMs = 0;
let timer: ReturnType<typeof setInterval> | undefined;
const listeners = new Set<() => void>();

interface NowProviderProps {
  /** The server's time at render, used to compute ages. */
  readonly serverNowMs: number;
  readonly children: ReactNode;
}

/** Provides a running clock, starting at the server's render time. */
export function NowProvider({ serverNowMs, children }: NowProviderProps) {
  if (typeof window !== 'undefined') skewMs ??= measureSkew(serverNowMs);
  return <NowAtServer.Provider value={serverNowMs}>{children}</NowAtServer.Provider>;
}

/**
 * A value derived from the time. Re-renders only when it changes.
 * Time is frozen while the page is paused, so that data does not appear stale.
 * @param select gives a string, number or boolean from milliseconds since the epoch
 */
export function useNow<T extends string | number | boolean>(select: (nowMs: number) => T): T {
  const serverNowMs = useContext(NowAtServer);
  return useSyncExternalStore(
    subscribe,
    () => select(shownNowMs()),
    () => select(serverNowMs),
  );
}

/** Like `useNow`, but uses the browser's clock and keeps running while paused. */
export function useRunningNow<T extends string | number | boolean>(
  select: (nowMs: number) => T,
): T {
  const serverNowMs = useContext(NowAtServer);
  return useSyncExternalStore(
    subscribe,
    () => select(tickMs || Date.now()),
    () => select(serverNowMs),
  );
}

/** Estimated server time, for use outside rendering. */
export function shownNowMs(): number {
  return (pausedAtMs() ?? tickMs) + (skewMs ?? 0);
}

function subscribe(listener: () => void): () => void {
  if (listeners.size === 0) start();
  listeners.add(listener);
  const stopFollowingPause = onPauseChange(listener);
  return () => {
    stopFollowingPause();
    listeners.delete(listener);
    if (listeners.size === 0) clearInterval(timer);
  };
}

function start(): void {
  tickMs = Date.now();
  timer = setInterval(() => {
    tickMs = Date.now();
    for (const listener of listeners) listener();
  }, TICK_MS);
}

/** Server time minus browser time, measured on the request for this document. */
function measureSkew(serverNowMs: number): number {
  tickMs ||= Date.now();
  const [navigation] = performance.getEntriesByType('navigation');
  if (!(navigation instanceof PerformanceNavigationTiming)) return 0;
  const { timeOrigin } = performance;
  const { requestStart, responseStart } = navigation;
  return clockSkewMs(serverNowMs, timeOrigin + requestStart, timeOrigin + responseStart);
}
