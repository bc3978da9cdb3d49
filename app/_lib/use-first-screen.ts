import { useSyncExternalStore } from 'react';

const subscribe = (): (() => void) => () => undefined;

/**
 * Only the first rows on the server, and all of them once the page is interactive. Rendering rows
 * is most of a list's cost, on the thread that also receives reports.
 */
export function useFirstScreen<Row>(rows: readonly Row[], count: number): readonly Row[] {
  const isInteractive = useSyncExternalStore(
    subscribe,
    () => true,
    () => rows.length <= count,
  );
  return isInteractive ? rows : rows.slice(0, count);
}
