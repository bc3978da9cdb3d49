'use client';
import { useSyncExternalStore } from 'react';
import { type Theme, themeOf } from './theme';

/** The theme preference and its setter. Stored in a cookie and applied by the inline script. */
export function useTheme(): readonly [Theme, (theme: Theme) => void] {
  const theme = useSyncExternalStore<Theme>(
    subscribe,
    () => themeOf(document.cookie),
    () => 'system',
  );
  return [theme, chooseTheme];
}

function subscribe(listener: () => void): () => void {
  addEventListener('theme', listener);
  return () => removeEventListener('theme', listener);
}

/** The inline script stores and applies the theme; see theme.ts. */
export function chooseTheme(theme: Theme): void {
  dispatchEvent(new CustomEvent('theme', { detail: theme }));
}
