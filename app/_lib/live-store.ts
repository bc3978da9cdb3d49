'use client';
import { createStore, useStore } from './store';

/**
 * Live update state. `idle`: the page has no live data. `lost`: the socket is down and
 * reconnecting.
 */
export interface Connection {
  readonly state: 'idle' | 'connecting' | 'open' | 'lost';
  /** Browser time. */
  readonly sinceMs: number;
}

const CONNECTION_AT_FIRST: Connection = { state: 'idle', sinceMs: 0 };

const connection = createStore<Connection>(CONNECTION_AT_FIRST);
const pausedAt = createStore<number | null>(null);

export const useConnection = () => useStore(connection, CONNECTION_AT_FIRST);

/** Browser time; null while the page is live. */
export const usePausedAtMs = () => useStore(pausedAt, null);

export const pausedAtMs = () => pausedAt.get();
export const onPauseChange = pausedAt.subscribe;

/** Freezes the page and buffers incoming updates. */
export function pause(): void {
  pausedAt.set(Date.now());
}

export function resume(): void {
  pausedAt.set(null);
}

/** Called by the socket. An unchanged state keeps its start time. */
export function reportConnection(state: Connection['state']): void {
  const now = connection.get().state;
  // Stay `lost` during reconnection attempts.
  if (now === 'lost' && state === 'connecting') return;
  if (now !== state) connection.set({ state, sinceMs: Date.now() });
}
