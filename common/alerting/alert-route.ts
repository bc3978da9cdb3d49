import { z } from 'zod';
import { chunked } from '@/common/base/chunked';
import { DAY_MS, SECOND_MS } from '@/common/base/duration';
import { alertMatcher } from './alert-matcher';
import { rota } from './rota';
import { routeHours } from './route-hours';

export const STEP_CHANNELS_MAX = 20;
export const DEFAULT_GROUP_WAIT_MS = 10 * SECOND_MS;

export const routeStep = z.strictObject({
  afterMs: z.number().int().min(0).max(DAY_MS),
  channelIds: z.array(z.string().min(1).max(64)).min(1).max(STEP_CHANNELS_MAX),
  /** Without it, all the channels are notified. */
  rota: rota.exactOptional(),
});

export type RouteStep = z.infer<typeof routeStep>;

/** Every channel that a step may notify after a time. */
export function channelsOf({ channelIds, rota: own }: RouteStep, afterMs = 0): readonly string[] {
  const overrides = own?.overrides.filter(({ untilMs }) => untilMs > afterMs) ?? [];
  return [...channelIds, ...overrides.map(({ channelId }) => channelId)];
}

/** Routes alerts to channels. The first match wins unless it sets `goesOn`. */
export const alertRoute = z.strictObject({
  name: z.string().trim().min(1).max(64),
  matcher: alertMatcher,
  /** Active hours; null if the route is always active. */
  hours: routeHours.nullable().default(null),
  /** Continue matching later routes. Requests may also call it `continue`. */
  goesOn: z.boolean().default(false),
  /** Escalation steps while unacknowledged. The first is notified immediately. */
  steps: z.array(routeStep).max(8),
  /** Group wait: alerts in this period share a notification. Also `groupWaitMs` in requests. */
  gatherMs: z.number().int().min(0).max(DAY_MS).default(DEFAULT_GROUP_WAIT_MS),
  /** Minimum time between updates of an open incident. New failures wait at most 30 seconds. */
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

/** Without any route, every channel receives every alert. */
export function routesOrDefault(
  routes: readonly AlertRoute[],
  channelIds: readonly string[],
): AlertRoute[] {
  if (routes.length > 0 || channelIds.length === 0) return [...routes];
  return chunked(channelIds, STEP_CHANNELS_MAX).map((ids) =>
    alertRoute.parse({
      name: 'Default',
      matcher: {},
      goesOn: true,
      steps: [{ afterMs: 0, channelIds: ids }],
    }),
  );
}

/** Channel filters and limits that apply regardless of routes. */
export const channelTerms = z.strictObject({
  /** Minimum severity. `warning` includes checks that worked and have been unknown for 3 minutes. */
  severity: z.enum(['unknown', 'warning', 'critical']).default('warning'),
  tellsRecovery: z.boolean().default(true),
  /**
   * Messages per hour, of which the last fifth is reserved for new critical alerts. The excess is
   * sent in digests, which delay a new problem by 2 minutes at the default, and never by over 5.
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
