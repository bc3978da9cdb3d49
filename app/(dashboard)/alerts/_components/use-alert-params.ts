'use client';
import { useQueryStates } from 'nuqs';
import { type AlertParams, alertParams } from './alert-params';

/** Null clears a filter. */
export type AlertChange = { readonly [Name in keyof AlertParams]?: AlertParams[Name] | null };

/** URL filters and their setter. Any change resets to the first page. */
export function useAlertParams() {
  const [params, setParams] = useQueryStates(alertParams, { history: 'push', scroll: false });
  // Typing creates a single history entry, regardless of pauses.
  const change = (wanted: AlertChange) =>
    void setParams(
      { after: null, ...wanted },
      { history: typeof wanted.q === 'string' ? 'replace' : 'push' },
    );
  return [params, change] as const;
}
