'use client';
import { useSyncExternalStore } from 'react';

/** Page state outside React, written by sockets and key handlers. */
export interface Store<T> {
  get(): T;
  set(value: T): void;
  subscribe(listener: () => void): () => void;
}

export function createStore<T>(initial: T): Store<T> {
  const listeners = new Set<() => void>();
  let current = initial;
  return {
    get: () => current,
    set(value) {
      if (Object.is(value, current)) return;
      current = value;
      for (const listener of listeners) listener();
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** @param atServer value for server rendering, where the store is unavailable */
export function useStore<T>(store: Store<T>, atServer: T): T {
  return useSyncExternalStore(store.subscribe, store.get, () => atServer);
}
