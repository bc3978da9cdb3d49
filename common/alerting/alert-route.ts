import { z } from 'zod';
import { DAY_MS, SECOND_MS } from '@/common/base/duration';
import { alertMatcher } from './alert-matcher';
import { routeHours } from './route-hours';

/** Routes alerts to channels. The first match wins unless it sets `goesOn`. */
export const alertRoute = z.strictObject({
  name: z.string().trim().min(1).max(64),
  matcher: alertMatcher,
  /** Active hours; null if the route is always active. */
  hours: routeHours.nullable().default(null),
  /** Continue matching later routes. Requests may also call it `continue`. */
  goesOn: z.boolean().default(false),
  /** Escalation steps while unacknowledged. The first is notified immediately. */
  steps: z
    .array(
      z.strictObject({
        afterMs: z.number().int().min(0).max(DAY_MS),
        channelIds: z.array(z.string().min(1).max(64)).min(1).max(20),
      }),
    )
    .max(8),
  /** Group wait: alerts in this period share a notification. Also `groupWaitMs` in requests. */
  gatherMs: z
    .number()
    .int()
    .min(0)
    .max(DAY_MS)
    .default(30 * SECOND_MS),
  /** Minimum time between notifications for an open incident. */
  intervalMs: z
    .number()
    .int()
    .min(10 * SECOND_MS)
    .max(DAY_MS)
    .default(300 * SECOND_MS),
  /** Reminder interval while unacknowledged; 0 disables reminders. */
  repeatMs: z
    .number()
    .int()
    .min(0)
    .max(30 * DAY_MS)
    .default(14_400 * SECOND_MS),
});

export type AlertRoute = z.infer<typeof alertRoute>;

/** Channel filters and limits that apply regardless of routes. */
export const channelTerms = z.strictObject({
  /** Minimum severity. */
  severity: z.enum(['unknown', 'warning', 'critical']).default('warning'),
  tellsRecovery: z.boolean().default(true),
  /**
   * Maximum notifications per hour; the excess is batched and sent later. With a limit above one,
   * a fifth (at least one) is reserved for new critical alerts.
   */
  hourlyMax: z.number().int().min(1).max(10_000).default(60),
});

export type ChannelTerms = z.infer<typeof channelTerms>;

/** Terms as users write them: `sendResolved` is the standard name of `tellsRecovery`. */
export const channelTermsInput = channelTerms
  .extend({
    sendResolved: z
      .boolean()
      .optional()
      .describe('Notify when an alert resolves. Overrides tellsRecovery.'),
  })
  .transform(
    ({ sendResolved, ...terms }): ChannelTerms => ({
      ...terms,
      tellsRecovery: sendResolved ?? terms.tellsRecovery,
    }),
  );
