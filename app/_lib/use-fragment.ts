'use client';
import { useSyncExternalStore } from 'react';

/**
 * The fragment of a one-time link, which never appears in requests or logs.
 * Undefined until the page is in the browser; empty where there is none.
 */
export function useFragment(): string | undefined {
  return useSyncExternalStore(subscribe, fragment, () => undefined);
}

function fragment(): string {
  return location.hash.slice(1);
}

function subscribe(listener: () => void): () => void {
  addEventListener('hashchange', listener);
  return () => removeEventListener('hashchange', listener);
}
