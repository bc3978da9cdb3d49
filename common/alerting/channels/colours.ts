import type { Severity } from '../alert';

/** How severities look where a medium has colours: those of the pages, as they are on white. */
export const COLOURS: Readonly<Record<Severity | 'ok', string>> = {
  critical: '#d92d20',
  warning: '#dc8400',
  unknown: '#667085',
  ok: '#16803c',
};
