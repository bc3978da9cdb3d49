import * as fc from 'fast-check';
import type { Severity } from '@/common/alerting/alert';
import { HOUR, MINUTE, SECOND } from './fleet';

/** Events that affect a small fleet and its monitoring. */
export type Event =
  | {
      readonly is: 'state';
      readonly subject: number;
      readonly severity: Severity | 'ok';
      readonly isFlapping: boolean;
      /** Delivered with the next `heard`, or never if a newer update arrives first. */
      readonly isLate: boolean;
    }
  | { readonly is: 'heard' }
  | { readonly is: 'pass'; readonly durationMs: number }
  | { readonly is: 'silence'; readonly over: number; readonly times: SilenceTimes }
  | { readonly is: 'unsilence' }
  | { readonly is: 'take'; readonly isSticky: boolean; readonly forMs: number | null }
  | { readonly is: 'routes'; readonly plan: number }
  | { readonly is: 'gone'; readonly subject: number }
  | { readonly is: 'restart' }
  /** The engine crashes after deciding and before saving. */
  | { readonly is: 'crash' }
  | { readonly is: 'jump'; readonly byMs: number };

export type SilenceTimes = 'an-hour' | 'until-well' | 'daily-0230' | 'sundays-0130';

export interface Story {
  readonly startMs: number;
  readonly events: readonly Event[];
}

const subject = fc.nat({ max: 99 });

const event: fc.Arbitrary<Event> = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({
      is: fc.constant('state' as const),
      subject,
      severity: fc.constantFrom('ok', 'ok', 'critical', 'warning', 'unknown'),
      isFlapping: fc.nat({ max: 7 }).map((chance) => chance === 0),
      isLate: fc.nat({ max: 4 }).map((chance) => chance === 0),
    }),
  },
  {
    weight: 12,
    arbitrary: fc.record({
      is: fc.constant('pass' as const),
      durationMs: fc.constantFrom(
        ...[SECOND, 20 * SECOND, 40 * SECOND, 2 * MINUTE, 6 * MINUTE],
        ...[20 * MINUTE, HOUR, 5 * HOUR, 23 * HOUR],
      ),
    }),
  },
  { weight: 2, arbitrary: fc.record({ is: fc.constant('heard' as const) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      is: fc.constant('silence' as const),
      over: fc.nat({ max: 3 }),
      times: fc.constantFrom<SilenceTimes>('an-hour', 'until-well', 'daily-0230', 'sundays-0130'),
    }),
  },
  { weight: 1, arbitrary: fc.record({ is: fc.constant('unsilence' as const) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      is: fc.constant('take' as const),
      isSticky: fc.boolean(),
      forMs: fc.constantFrom(null, 10 * MINUTE, 3 * HOUR),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ is: fc.constant('routes' as const), plan: fc.nat({ max: 4 }) }),
  },
  { weight: 1, arbitrary: fc.record({ is: fc.constant('gone' as const), subject }) },
  { weight: 2, arbitrary: fc.record({ is: fc.constant('restart' as const) }) },
  { weight: 2, arbitrary: fc.record({ is: fc.constant('crash' as const) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      is: fc.constant('jump' as const),
      // Never return to an earlier timestamp exactly: no two problems start in the same
      // millisecond.
      byMs: fc.constantFrom(
        ...[-26 * HOUR - 7, -HOUR - 13, -2 * MINUTE - 31, -101],
        ...[2 * MINUTE, HOUR, 26 * HOUR],
      ),
    }),
  },
);

/** Starts 36 hours before a spring or autumn DST transition in Paris. */
export const story: fc.Arbitrary<Story> = fc.record({
  startMs: fc.constantFrom(Date.UTC(2026, 2, 27, 13), Date.UTC(2026, 9, 23, 13)),
  events: fc.array(event, { minLength: 5, maxLength: 60 }),
});
