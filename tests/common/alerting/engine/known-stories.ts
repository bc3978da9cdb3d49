import { HOUR, MINUTE, SECOND } from './fleet';
import type { Event, Story } from './story';

/** Two days before daylight saving time starts in Paris. */
const startMs = Date.UTC(2026, 2, 27, 13);

const pass = (durationMs: number): Event => ({ is: 'pass', durationMs });
const flaps = { is: 'state', subject: 0, isFlapping: true, isLate: false } as const;

/** Regression scenarios that random generation rarely produces. */
export const KNOWN_STORIES: readonly Story[] = [
  // The clock is set back while a check is in no incident yet; its time must not stay ahead of the
  // others.
  {
    startMs,
    events: [
      { ...flaps, severity: 'unknown' },
      { ...flaps, subject: 1, severity: 'critical' },
      { is: 'jump', byMs: -26 * HOUR - 7 },
      { ...flaps, severity: 'ok', isFlapping: false },
      { ...flaps, severity: 'warning', isLate: true },
      pass(5 * HOUR),
      { is: 'crash' },
      pass(SECOND),
      { is: 'heard' },
      ...[pass(SECOND), pass(6 * MINUTE), pass(SECOND)],
    ],
  },
  // A silence's first night falls in the DST gap; later nights must not keep the shifted hour.
  {
    startMs,
    events: [
      { is: 'jump', byMs: 26 * HOUR },
      { is: 'silence', over: 0, times: 'daily-0230' },
      { is: 'routes', plan: 4 },
      pass(23 * HOUR),
      { ...flaps, severity: 'warning' },
      pass(23 * HOUR),
    ],
  },
  // A flapping warning becomes critical, which is notified.
  {
    startMs,
    events: [
      { ...flaps, severity: 'warning' },
      pass(6 * MINUTE),
      { ...flaps, severity: 'critical' },
      pass(6 * MINUTE),
    ],
  },
];
