'use client';
import { parseAsBoolean, useQueryState } from 'nuqs';
import { useEffect } from 'react';

/**
 * Kiosk mode shows only charts and keeps the screen awake. It is stored in the URL so that a
 * display can start in it. Escape exits.
 * @returns a function that enters kiosk mode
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

/**
 * Browsers release the wake lock of a hidden page and do not restore it.
 * @returns a cleanup function
 */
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
