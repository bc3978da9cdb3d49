'use client';
import { useEffect, useRef } from 'react';
import { onPauseChange, pausedAtMs } from './live-store';

/** Buffer limit while paused, enough for a fleet's rows. The oldest are evicted first. */
const BUFFERED_MAX = 2_000;

/**
 * Batches updates per animation frame. While paused, buffers the latest update per key.
 * @returns the update handler
 */
export function usePausableUpdates<T>(
  keyOf: (update: T) => string,
  apply: (updates: readonly T[]) => void,
) {
  const latest = useRef({ keyOf, apply });
  const held = useRef(new Map<string, T>());
  const frame = useRef(0);

  useEffect(() => {
    latest.current = { keyOf, apply };
  });

  const flush = useRef(() => {
    frame.current = 0;
    if (pausedAtMs() !== null || held.current.size === 0) return;
    const updates = [...held.current.values()];
    held.current.clear();
    latest.current.apply(updates);
  });

  useEffect(() => {
    const stop = onPauseChange(() => flush.current());
    return () => {
      stop();
      cancelAnimationFrame(frame.current);
    };
  }, []);

  const receive = useRef((update: T) => {
    const key = latest.current.keyOf(update);
    held.current.delete(key);
    held.current.set(key, update);
    const [oldest] = held.current.keys();
    if (held.current.size > BUFFERED_MAX && oldest !== undefined) held.current.delete(oldest);
    // A hidden page gets no animation frames, so it must not accumulate updates either.
    frame.current ||= requestAnimationFrame(() => flush.current());
  });
  return receive.current;
}
