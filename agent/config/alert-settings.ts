import { z } from 'zod';
import { alertMatcher } from '@/common/alerting/alert-matcher';
import { type ChannelTerms, channelTermsInput } from '@/common/alerting/alert-route';
import { alertingId } from '@/common/alerting/channel';
import { type ChannelSettings, parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { shiftOf } from '@/common/alerting/engine/route-calendar';
import { OVERRIDES_MAX, type Rota, readPeriod, rota, typedStart } from '@/common/alerting/rota';
import { routeHours } from '@/common/alerting/route-hours';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { requireTimeZone } from '@/common/base/time-zone';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { duration, setting } from './setting-schemas';

const CHANNELS_MAX = 50;
const ROUTES_MAX = 100;
const PROGRAMS_MAX = 50;

type Fail = (message: string) => never;

/** Like `setting`, but errors omit the value because it contains secrets. */
function secretSetting<Value>(read: (value: unknown, fail: Fail) => Value) {
  return z.unknown().transform((value, context): Value => {
    try {
      return read(value, (message) => {
        throw new Error(message);
      });
    } catch (error) {
      context.addIssue({ code: 'custom', message: messageOf(error) });
      return z.NEVER;
    }
  });
}

const EXAMPLE = 'a name with an address for each channel, such as ops: ntfy://ntfy.sh/my-topic';

/** A locally configured channel and its filter. */
export interface OwnChannel extends ChannelSettings {
  readonly terms: ChannelTerms;
}

const channels = secretSetting((value, fail): Readonly<Record<string, OwnChannel>> => {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return fail(`expected ${EXAMPLE}`);
  }
  const entries = Object.entries(value);
  if (entries.length > CHANNELS_MAX) return fail(`expected at most ${CHANNELS_MAX} channels`);
  return Object.fromEntries(
    entries.map(([name, address]) => {
      if (!alertingId.safeParse(name).success) {
        return fail(
          `${JSON.stringify(name)} is not a valid name; expected letters, digits, _ and -`,
        );
      }
      const { address: line, ...terms } =
        typeof address === 'string' ? { address } : Object(address);
      if (typeof line !== 'string') return fail(`${name}: expected ${EXAMPLE}`);
      return [name, channelOf(name, line, terms, fail)];
    }),
  );
});

function channelOf(name: string, address: string, terms: object, fail: Fail): OwnChannel {
  const read = channelTermsInput.safeParse(terms);
  if (!read.success) return fail(`${name}: ${issueOf(read.error)}`);
  try {
    return { ...parseChannelUrl(address), terms: read.data };
  } catch (error) {
    return fail(`${name}: ${messageOf(error)}`);
  }
}

function issueOf({ issues: [issue] }: z.ZodError): string {
  return [...(issue?.path ?? []), issue?.message].join(': ');
}

const channelNames = z.array(alertingId).min(1).max(20);

const ownRota = z
  .strictObject({
    start: typedStart,
    timeZone: rota.shape.timeZone,
    overrides: z
      .array(z.strictObject({ from: z.string(), until: z.string(), channel: alertingId }))
      .max(OVERRIDES_MAX)
      .default([]),
  })
  .transform(({ start, timeZone, overrides }, context): Rota => {
    try {
      requireTimeZone(timeZone);
      const read = overrides.map((one) => ({
        ...readPeriod(one, timeZone),
        channelId: one.channel,
      }));
      return { start, timeZone, overrides: read };
    } catch (error) {
      context.addIssue({ code: 'custom', message: messageOf(error) });
      return z.NEVER;
    }
  });

const ownRoute = z.strictObject({
  group: z.string().default(''),
  roles: alertMatcher.shape.roles,
  checks: alertMatcher.shape.checks,
  items: alertMatcher.shape.items,
  severities: alertMatcher.shape.severities,
  hours: routeHours.nullable().default(null),
  to: channelNames,
  /** Notifies one channel of `to` at a time. */
  rota: ownRota.optional(),
  /** Escalation steps while the incident is unacknowledged. */
  steps: z
    .array(
      z.strictObject({
        after: duration({ minMs: 60_000, maxMs: DAY_MS }),
        to: channelNames,
        rota: ownRota.optional(),
      }),
    )
    .max(7)
    .default([]),
  /** The reminder interval while unacknowledged; 0s for never. */
  repeat: duration({ minMs: 0, maxMs: 30 * DAY_MS }).default(4 * HOUR_MS),
});

type OwnRoute = z.infer<typeof ownRoute>;

const routes = secretSetting((value, fail): readonly OwnRoute[] => {
  if (!Array.isArray(value) || value.length > ROUTES_MAX) {
    return fail(`expected a list of at most ${ROUTES_MAX}, each such as {group: db, to: [ops]}`);
  }
  return value.map((item, place) => {
    const read = ownRoute.safeParse(item);
    if (read.success) return checked(read.data, place, fail);
    return fail(`route ${place + 1}: ${issueOf(read.error)}`);
  });
});

function checked(route: OwnRoute, place: number, fail: Fail): OwnRoute {
  let part = 'group';
  try {
    if (route.group.trim() !== '') readGroupSet(route.group);
    part = 'hours';
    if (route.hours !== null) shiftOf(route.hours, 0);
    return route;
  } catch (error) {
    return fail(`route ${place + 1}: ${part}: ${messageOf(error)}`);
  }
}

const programs = setting(
  'absolute paths of programs, such as [/usr/local/bin/notify-ops]',
  (value): readonly string[] | undefined => {
    const paths = typeof value === 'string' ? value.split(',').map((path) => path.trim()) : value;
    if (!Array.isArray(paths) || paths.length > PROGRAMS_MAX) return undefined;
    return paths.every((path) => typeof path === 'string' && /^\/[^\0\r\n]+$/.test(path))
      ? paths
      : undefined;
  },
);

/** Settings for alerting without a server. */
export const alertSettings = z
  .strictObject({
    after: duration({ minMs: 5_000, maxMs: DAY_MS })
      .optional()
      .describe('Server downtime before agents send notifications. Default: 1m.'),
    channels: channels
      .optional()
      .describe(
        'Fallback channels by name: a URL or {address, severity, sendResolved, hourlyMax}.',
      ),
    routes: routes
      .optional()
      .describe(
        'Fallback routes with schedules, rotas and escalation (steps: [{after: 15m, to: [boss]}]). The first match wins. Default: all channels.',
      ),
    programs: programs.optional().describe('Programs that channels may run. Default: none.'),
  })
  .superRefine(({ channels = {}, routes = [] }, context) => {
    const named = routes
      .flatMap((route) => [route, ...route.steps])
      .flatMap((step) => [
        ...step.to,
        ...(step.rota?.overrides.map(({ channelId }) => channelId) ?? []),
      ]);
    const unknown = named.find((name) => !Object.hasOwn(channels, name));
    if (unknown === undefined) return;
    const known = Object.keys(channels).join(', ') || 'none';
    const message = `unknown channel ${unknown} (available: ${known})`;
    context.addIssue({ code: 'custom', path: ['routes'], message });
  });

type AlertSettings = z.infer<typeof alertSettings>;

/** The local alert configuration. */
export interface ResolvedAlertSettings {
  readonly afterMs: number;
  readonly channels: Readonly<Record<string, OwnChannel>>;
  readonly routes: readonly OwnRoute[];
  /** Absolute paths. Neither a server nor a pack can add one. */
  readonly programs: readonly string[];
}

/** @param layers highest precedence first */
export function resolveAlerts(
  layers: readonly (AlertSettings | undefined)[],
): ResolvedAlertSettings {
  const given = layers.filter((layer) => layer !== undefined);
  return {
    afterMs: given.find(({ after }) => after !== undefined)?.after ?? 60_000,
    channels: given.find(({ channels }) => channels !== undefined)?.channels ?? {},
    routes: given.find(({ routes }) => routes !== undefined)?.routes ?? [],
    programs: given.find(({ programs }) => programs !== undefined)?.programs ?? [],
  };
}
