import type { Severity } from '../alert';

/** Severity colours, matching the dashboard's light theme. */
export const COLOURS: Readonly<Record<Severity | 'ok', string>> = {
  critical: '#d92d20',
  warning: '#dc8400',
  unknown: '#667085',
  ok: '#16803c',
};
