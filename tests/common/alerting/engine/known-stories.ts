import { HOUR, MINUTE, SECOND } from './fleet';
import type { Event, Story } from './story';

/** Two days before the clocks of Paris go on. */
const startMs = Date.UTC(2026, 2, 27, 13);

const pass = (durationMs: number): Event => ({ is: 'pass', durationMs });
const flaps = { is: 'state', subject: 0, isFlapping: true, isLate: false } as const;

/** Each broke a promise once, and none of them comes about often. */
export const KNOWN_STORIES: readonly Story[] = [
  // A check that was in no incident yet kept its time when the clock was set back, and was ahead of the others.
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
  // The first night of a silence was the one without its hour, and it kept to the next hour from then on.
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
];
