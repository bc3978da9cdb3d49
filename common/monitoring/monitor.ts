import { z } from 'zod';
import { DAY_MS } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { isKnownTimeZone, timeZoneProblem } from '@/common/base/time-zone';
import { parentRefs } from '@/common/fleet/parent';
import { nextCronRunMs } from './cron-schedule';
import { FAILURE_PATTERN_LENGTH_MAX, failurePatternProblem } from './failure-pattern';
import { groupSetText } from './group-set-text';
import {
  changedPathWarning,
  jsonAssertionError,
  jsonAssertionProblem,
} from './json-assertion-problem';
import {
  contentLengthProblem,
  redirectProblem,
  slowProblem,
  targetError,
  targetProblem,
} from './monitor-mistakes';
import { MONITORS_MAX } from './monitor-path';
import { normalizeMonitor } from './monitor-spelling';
import { PROBE_SCHEMAS, PROBE_TIMEOUT_MS_LIMIT } from './probe-definition';
import { durationMs, durationText, flag, scalarText, wholeNumber } from './probe-fields';
import { isPlainCredential, secretsIn } from './probe-secrets';
import { PROBE_TYPES } from './probe-types';

const TAGS_MAX = 20;
const PROBING_NODES_MAX = 5;

export const monitorName = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'expected up to 64 lowercase letters, digits and dashes');

export const monitorNames = z.array(monitorName).min(1).max(MONITORS_MAX);

const text = scalarText(200);
const count = wholeNumber(1, PROBING_NODES_MAX).default(1);
const tag = scalarText(40).refine(
  (name) => /^[^\s,][^\n,]*$/.test(name),
  'expected a tag without commas, such as shop',
);

const common = {
  /** Display name. Default: the monitor's name. */
  title: text.default(''),
  tags: z
    .array(tag, 'expected a list')
    .max(TAGS_MAX, `expected at most ${TAGS_MAX} tags`)
    .default([]),
  paused: flag.default(false),
  /** What it is reached through, each as `node:NAME` or `monitor:NAME`. */
  parents: parentRefs.default([]),
};

const probed = {
  ...common,
  interval: durationText(5_000, DAY_MS).default('60s'),
  timeout: durationText(100, PROBE_TIMEOUT_MS_LIMIT).default('5s'),
  /** Consecutive failures before the state changes. */
  attempts: wholeNumber(1, 20).default(2),
  /** The time between those attempts. Default: five seconds. */
  retry_interval: durationText(5_000, DAY_MS).exactOptional(),
  /** IDs or names of the probing nodes. If empty, `probes` nodes are picked from `group`. */
  nodes: z.array(text).max(PROBING_NODES_MAX).default([]),
  group: groupSetText.default(''),
  probes: count,
  /** How many nodes must agree that the target is down. */
  quorum: count,
};

const http = PROBE_SCHEMAS.http.safeExtend(probed).superRefine((monitor, context) => {
  const refuse = (key: string, message: string): void =>
    context.addIssue({ code: 'custom', path: [key], message });
  if (monitor.headers.some(isPlainCredential))
    refuse(
      'headers',
      `all users can read headers; write the credential as a secret, such as X-Api-Key: \${API_KEY}`,
    );
  for (const key of ['user', 'proxy', 'proxy_user'] as const)
    if (secretsIn(monitor[key]).length > 0)
      refuse(key, 'expected plain text; only the password is a secret');
  if (monitor.method === 'HEAD' && (monitor.contains !== '' || monitor.json.length > 0))
    refuse('method', 'a HEAD response has no body to search; use GET');
});
const tcp = PROBE_SCHEMAS.tcp.extend(probed);
const tls = PROBE_SCHEMAS.tls.extend(probed);
const dns = PROBE_SCHEMAS.dns.extend(probed);
const ping = PROBE_SCHEMAS.ping.extend(probed);

const heartbeat = z
  .strictObject({
    type: z.literal('heartbeat'),
    ...common,
    period: durationText(1_000, 366 * DAY_MS).exactOptional(),
    /** A cron expression with five fields. */
    schedule: z.string().max(200).exactOptional(),
    timezone: z
      .string()
      .max(64)
      .refine(isKnownTimeZone, { error: ({ input }) => timeZoneProblem(String(input)) })
      .default('UTC'),
    grace: durationText(0, 7 * DAY_MS).default('5m'),
    /** The hash by which its URL in Uptime Kuma or Healthchecks is recognised. */
    imported_token: z
      .string()
      .regex(/^pbkdf2:[\w-]{24}$/, 'expected the hash that an import wrote; or remove the key')
      .exactOptional(),
    /** A regular expression (RE2). A line of the job's output that matches is a failure. */
    failure_pattern: scalarText(FAILURE_PATTERN_LENGTH_MAX)
      .superRefine((source, context) => {
        const message = context.issues.length > 0 ? undefined : failurePatternProblem(source);
        if (message !== undefined) context.addIssue({ code: 'custom', message });
      })
      .exactOptional(),
    /** Whether only explicit signals count, or also wording such as "Backup failed". Default: guess, unless migrated from 0.2.0 or earlier. */
    read_output: z.enum(['signals', 'guess'], 'expected signals or guess').exactOptional(),
  })
  .superRefine(({ period, schedule }, context) => {
    const message =
      (period === undefined) === (schedule === undefined)
        ? 'expected either period or schedule'
        : scheduleProblem(schedule);
    if (message !== undefined) context.addIssue({ code: 'custom', path: ['schedule'], message });
  });

const normalized = z
  .discriminatedUnion(
    'type',
    [http, tcp, tls, dns, ping, heartbeat],
    `expected a monitor of type ${Object.keys(PROBE_TYPES).join(', ')} or heartbeat`,
  )
  .superRefine((monitor, context) => {
    if (monitor.type === 'heartbeat') return;
    const nodes = new Set(monitor.nodes).size || monitor.probes;
    if (monitor.quorum <= nodes) return;
    const message = `expected at most ${nodes}, the number of probing nodes`;
    context.addIssue({ code: 'custom', path: ['quorum'], message });
  });

/** The content of `monitors/targets/<name>.yaml`. */
export const monitorDefinition = z.preprocess(
  (input: z.input<typeof normalized>) => normalizeMonitor(input),
  normalized,
);

/** For a new or changed monitor. It also refuses mistakes that earlier versions deployed. */
export const enteredMonitor = monitorDefinition.superRefine((monitor, context) => {
  // The schema has already reported a malformed value.
  if (context.issues.length > 0) return;
  for (const { key, message } of monitorMistakes(monitor))
    context.addIssue({ code: 'custom', path: [key], message });
});

/** Settings that worked in no release. A stored monitor with one still loads. */
export function monitorMistakes(monitor: MonitorDefinition): { key: string; message: string }[] {
  if (monitor.type === 'heartbeat') return [];
  const found = (key: string, message: string | undefined) => (message ? [{ key, message }] : []);
  const assertions = monitor.type === 'http' ? monitor.json : [];
  return [
    ...found('target', targetError(monitor)),
    ...assertions.flatMap((assertion) => found('json', jsonAssertionError(assertion))),
  ];
}

/** The mistakes, and settings that may not do what their author means. */
export function monitorWarnings(monitor: MonitorDefinition): string[] {
  const found = (key: string, message: string | undefined): string[] =>
    message ? [`${key}: ${message}.`] : [];
  if (monitor.type === 'heartbeat') return found('timezone', timeZoneProblem(monitor.timezone));
  const general = [
    ...found('target', targetProblem(monitor)),
    ...found('slow', slowProblem(monitor)),
  ];
  if (monitor.type !== 'http') return general;
  return [
    ...general,
    ...found('expect', redirectProblem(monitor)),
    ...found('headers', contentLengthProblem(monitor)),
    ...monitor.json.flatMap((text) =>
      found('json', jsonAssertionProblem(text) ?? changedPathWarning(text)),
    ),
  ];
}

export type MonitorDefinition = z.output<typeof monitorDefinition>;
export type HeartbeatMonitor = Extract<MonitorDefinition, { type: 'heartbeat' }>;
export type ProbedMonitor = Exclude<MonitorDefinition, HeartbeatMonitor>;

/** A job whose host's clock is slightly ahead still counts for its scheduled run. */
const CLOCK_TOLERANCE_MS = 5_000;

/** When the next heartbeat is expected, excluding the grace time. */
export function nextHeartbeatMs(
  { period, schedule = '', timezone }: HeartbeatMonitor,
  lastMs: number,
): number {
  if (period !== undefined) return lastMs + durationMs(period);
  const nextMs = nextCronRunMs(schedule, timezone, lastMs + CLOCK_TOLERANCE_MS);
  return Number.isFinite(nextMs) ? nextMs : lastMs;
}

function scheduleProblem(schedule: string | undefined): string | undefined {
  if (schedule === undefined) return undefined;
  const expected = 'expected a cron schedule with five fields, such as 30 3 * * *';
  if (!/^(?:@\w+|[^\s:]+(?:\s+[^\s:]+){4})$/.test(schedule.trim())) return expected;
  try {
    return nextCronRunMs(schedule, 'UTC', 0) === Infinity ? 'this schedule never runs' : undefined;
  } catch (error) {
    return `${expected} (${messageOf(error)})`;
  }
}
