// The configuration file format. Scalars arrive as text; see config-file.ts.

import { z } from 'zod';
import { alertMatcher } from '@/common/alerting/alert-matcher';
import { alertRoute, channelTerms, routeStep } from '@/common/alerting/alert-route';
import { channelEdit } from '@/common/alerting/channel';
import { OVERRIDES_MAX, rota, typedStart } from '@/common/alerting/rota';
import { routeHours } from '@/common/alerting/route-hours';
import { silenceEdit } from '@/common/alerting/silence';
import {
  DAY_MS,
  DURATION_FORM,
  HOUR_MS,
  MINUTE_MS,
  parseConfiguredDuration,
  SECOND_MS,
} from '@/common/base/duration';
import { nearest } from '@/common/base/nearest';
import { readWallTime } from '@/common/base/read-time';
import {
  COMPONENTS_MAX,
  statusComponent,
  statusPageSettings,
} from '@/common/monitoring/status-page';

/** An exact duration in one unit, such as `90m`. */
export function durationText(ms: number): string {
  const units = Object.entries({ d: DAY_MS, h: HOUR_MS, m: MINUTE_MS, s: SECOND_MS });
  const [unit, size] = units.find(([, sizeMs]) => ms % sizeMs === 0) ?? ['s', SECOND_MS];
  return ms === 0 ? '0s' : `${ms / size}${unit}`;
}

export function unknownKey(key: string, known: readonly string[]): string {
  const near = nearest(key, known);
  return `unknown key; ${near === undefined ? `expected ${known.join(', ')}` : `did you mean ${near}?`}`;
}

function mapping<Shape extends z.ZodRawShape>(shape: Shape) {
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? unknownKey(issue.keys[0] ?? '', Object.keys(shape))
        : undefined,
  });
}

/** @param range the stored field, in milliseconds */
function duration(range: z.ZodNumber) {
  const message = `expected ${DURATION_FORM}, from ${durationText(range.minValue ?? 0)} to ${durationText(range.maxValue ?? 0)}`;
  return z
    .string()
    .transform((text) => Math.round(parseConfiguredDuration(text) ?? -1))
    .refine((ms) => range.safeParse(ms).success, message);
}

/** Also accepts a single value. */
function list<Schema extends z.ZodType>(schema: Schema) {
  return z.preprocess((value) => (typeof value === 'string' ? [value] : value), schema);
}

const flag = z.stringbool({ error: 'expected true or false' });
const matcher = alertMatcher.shape;

const match = mapping({
  group: matcher.group,
  nodes: list(z.array(z.string().min(1)).max(500)).default([]),
  roles: list(matcher.roles).default([]),
  checks: list(matcher.checks).default([]),
  items: list(matcher.items.unwrap()).default([]),
  kinds: list(matcher.kinds).default([]),
  severities: list(matcher.severities).default([]),
});

const setting = z.union(
  [
    z.string(),
    mapping({ env: z.string().min(1) }),
    mapping({ file: z.string().min(1) }),
    mapping({ stored: flag.pipe(z.literal(true)) }),
  ],
  {
    error:
      'expected text (quoted if it starts with # or {), { env: NAME }, { file: PATH } or { stored: true }',
  },
);

const channel = mapping({
  name: channelEdit.shape.name,
  type: channelEdit.shape.kind,
  settings: z.record(z.string(), setting),
  enabled: flag.default(true),
  min_severity: channelTerms.shape.severity,
  send_resolved: flag.optional(),
  hourly_limit: z
    .string()
    .regex(/^\d+$/, 'expected a whole number')
    .transform(Number)
    .pipe(channelTerms.shape.hourlyMax.unwrap())
    .optional(),
});

const step = mapping({
  after: duration(routeStep.shape.afterMs).default(0),
  channels: list(routeStep.shape.channelIds),
  rota: mapping({
    start: typedStart,
    timezone: rota.shape.timeZone,
    overrides: z
      .array(mapping({ from: z.string(), until: z.string(), channel: z.string() }))
      .max(OVERRIDES_MAX, `expected at most ${OVERRIDES_MAX} overrides`)
      .optional(),
  }).optional(),
});

const route = mapping({
  name: alertRoute.shape.name,
  match: match.prefault({}),
  hours: mapping({
    weekdays: list(routeHours.shape.weekdays).default([]),
    from: routeHours.shape.from,
    until: routeHours.shape.until,
    timezone: routeHours.shape.timeZone,
  }).optional(),
  steps: z.array(step).max(8),
  continue: flag.optional(),
  group_wait: duration(alertRoute.shape.gatherMs.unwrap()).optional(),
  group_interval: duration(alertRoute.shape.intervalMs.unwrap()).optional(),
  repeat_interval: duration(alertRoute.shape.repeatMs.unwrap()).optional(),
});

const recurrence = silenceEdit.shape.recurrence.unwrap().unwrap().shape;
const START_FORM = 'expected a local time such as 2026-01-04 02:00, without an offset';

const silence = mapping({
  reason: silenceEdit.shape.reason,
  maintenance: flag.default(false),
  // Required, because a forgotten matcher would silence everything.
  match,
  start: z
    .string()
    .transform((text, context) => {
      const { atMs, problem, zone } = readWallTime(text);
      if (problem !== undefined || zone !== undefined)
        context.addIssue({ code: 'custom', message: problem ?? START_FORM });
      return atMs;
    })
    .pipe(silenceEdit.shape.startsMs),
  timezone: recurrence.timeZone,
  repeat: recurrence.rule,
  duration: duration(silenceEdit.shape.durationMs),
  ticket: silenceEdit.shape.ticket,
});

const service = mapping({
  name: statusComponent.shape.label,
  monitor: statusComponent.shape.id.optional(),
  role: statusComponent.shape.id.optional(),
}).refine(
  ({ monitor, role }) => (monitor === undefined) !== (role === undefined),
  'expected either monitor or role',
);

const statusPage = mapping({
  enabled: flag,
  title: statusPageSettings.shape.title,
  services: z.array(service).max(COMPONENTS_MAX),
});

export const configSchema = mapping({
  channels: z.array(channel).optional(),
  routes: z.array(route).optional(),
  silences: z.array(silence).optional(),
  status_page: statusPage.optional(),
});

export type Config = z.output<typeof configSchema>;
export type MatchEntry = z.output<typeof match>;
export type ChannelEntry = z.output<typeof channel>;
export type RouteEntry = z.output<typeof route>;
export type StepEntry = z.output<typeof step>;
export type SilenceEntry = z.output<typeof silence>;
