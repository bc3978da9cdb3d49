'use client';
import { parseAsBoolean, useQueryState } from 'nuqs';
import { useEffect } from 'react';

/**
 * A page for a wall: charts alone, the screen kept awake. It stands in the address, so that a screen
 * can be started on it; Escape ends it.
 * @returns what opens it
 */
export function useKiosk(): () => void {
  const [isOn, setOn] = useQueryState('kiosk', parseAsBoolean.withDefault(false));
  useEffect(() => {
    if (!isOn) return;
    const root = document.documentElement;
    root.dataset.kiosk = 'true';
    const letSleep = keepAwake();
    const leave = (event: KeyboardEvent) => event.key === 'Escape' && void setOn(null);
    // Escape exits full screen without a key event.
    const followScreen = () => document.fullscreenElement === null && void setOn(null);
    document.addEventListener('keydown', leave);
    document.addEventListener('fullscreenchange', followScreen);
    return () => {
      delete root.dataset.kiosk;
      letSleep();
      document.removeEventListener('keydown', leave);
      document.removeEventListener('fullscreenchange', followScreen);
      if (document.fullscreenElement !== null) void document.exitFullscreen();
    };
  }, [isOn, setOn]);
  return () => {
    void setOn(true);
    void document.documentElement.requestFullscreen?.().catch(() => undefined);
  };
}

/** A browser takes the lock away from a page that is hidden, and does not give it back. @returns what ends it */
function keepAwake(): () => void {
  let wake: Promise<WakeLockSentinel | undefined> | undefined;
  const ask = () => {
    if (!document.hidden) wake = navigator.wakeLock?.request('screen').catch(() => undefined);
  };
  ask();
  document.addEventListener('visibilitychange', ask);
  return () => {
    document.removeEventListener('visibilitychange', ask);
    void wake?.then((lock) => lock?.release());
  };
}
