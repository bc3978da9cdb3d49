import { z } from 'zod';
import { DAY_MS, formatDuration, parseConfiguredDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { coerceBoolean } from '@/common/base/typed-values';
import { nextCronRunMs } from './cron-schedule';
import { groupSetText } from './group-set-text';
import { normalizeMonitor } from './monitor-spelling';
import {
  DNS_EXPECT_LENGTH_MAX,
  DNS_RECORDS,
  HOST_FORM,
  PROBE_TIMEOUT_MS_LIMIT,
  type Probe,
} from './probe';
import { parseStatuses, splitRecords } from './probe-expectations';

export const MONITORS_MAX = 200;
const PROBING_NODES_MAX = 5;

export const monitorName = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'expected up to 64 lowercase letters, digits and dashes');

function duration(minMs: number, maxMs: number) {
  const message = `expected a duration such as 30s, 5m or 1d, from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`;
  return z
    .union([z.string().max(40), z.number().transform((seconds) => `${seconds}s`)])
    .refine((text) => durationMs(text) >= minMs && durationMs(text) <= maxMs, message);
}

/** NaN for a text that is not a duration. */
export function durationMs(text: string): number {
  return parseConfiguredDuration(text) ?? Number.NaN;
}

const flag = z.union([z.boolean(), z.string()]).transform(coerceBoolean).pipe(z.boolean());
const scalar = z.union(
  [z.string(), z.number().transform(String)],
  'expected text; enter a value or remove the key',
);
const text = scalar.pipe(z.string().max(200));
const count = z.int().min(1).max(PROBING_NODES_MAX).default(1);
const host = z.string().regex(HOST_FORM, 'expected a host name or IP address');

const common = {
  /** Display name. Default: the monitor's name. */
  title: text.default(''),
  paused: flag.default(false),
};

const probed = {
  ...common,
  interval: duration(5_000, DAY_MS).default('60s'),
  timeout: duration(100, PROBE_TIMEOUT_MS_LIMIT).default('5s'),
  /** Consecutive failures before the state changes. */
  attempts: z.int().min(1).max(20).default(2),
  /** IDs or names of the probing nodes. If empty, `probes` nodes are picked from `group`. */
  nodes: z.array(text).max(PROBING_NODES_MAX).default([]),
  group: groupSetText.default(''),
  probes: count,
  /** How many nodes must agree that the target is down. */
  quorum: count,
};

const http = z.strictObject({
  type: z.literal('http'),
  target: z
    .string()
    .max(2_048)
    .regex(/^https?:\/\/[\S ]+$/i, 'expected a URL such as https://shop.example/health')
    .refine(URL.canParse, 'expected a valid URL')
    .refine(
      (url) => !/ (?:https?:\/\/|\w+=)/i.test(url),
      'expected one URL without options; write a space as %20',
    )
    .refine((url) => !/^\w+:[/\\]+[^/?#]*@/.test(url), 'the URL must not contain credentials'),
  ...probed,
  expect: text
    .refine(
      (list) => parseStatuses(list) !== undefined,
      'expected status codes such as 200, 200-299 or 200,301',
    )
    .default('200-399'),
  contains: text.default(''),
  follow: flag.default(true),
  verify: flag.default(true),
  /** Warn this many days before the certificate expires; 0 disables the warning. */
  certificate_days: z.int().min(0).max(365).default(14),
});

const tcp = z.strictObject({
  type: z.literal('tcp'),
  target: z
    .string()
    .refine(
      (target) => splitAddress(target) !== undefined,
      'expected a host and port, such as db.example:5432',
    ),
  ...probed,
});

const ipAddress = z.union([z.ipv4(), z.ipv6()]);
const isServer = (server: string) =>
  ipAddress.safeParse(splitAddress(server)?.host ?? server).success;

const dns = z.strictObject({
  type: z.literal('dns'),
  target: host,
  ...probed,
  record: z.enum(DNS_RECORDS).default('A'),
  server: z
    .string()
    .refine(
      (server) => server === '' || isServer(server),
      'expected an IP address, optionally with a port',
    )
    .default(''),
  /** Comma-separated records that the response must contain. */
  expect: scalar.pipe(z.string().max(DNS_EXPECT_LENGTH_MAX)).default(''),
});

const ping = z.strictObject({ type: z.literal('ping'), target: host, ...probed });

const heartbeat = z
  .strictObject({
    type: z.literal('heartbeat'),
    ...common,
    period: duration(1_000, 366 * DAY_MS).exactOptional(),
    /** A cron expression with five fields. */
    schedule: z.string().max(200).exactOptional(),
    timezone: z
      .string()
      .max(64)
      .refine(isTimeZone, 'expected a time zone such as UTC or Europe/Paris')
      .default('UTC'),
    grace: duration(0, 7 * DAY_MS).default('5m'),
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
    [http, tcp, dns, ping, heartbeat],
    'expected a monitor of type http, tcp, dns, ping or heartbeat',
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

export type MonitorDefinition = z.output<typeof monitorDefinition>;
export type HeartbeatMonitor = Extract<MonitorDefinition, { type: 'heartbeat' }>;
export type ProbedMonitor = Exclude<MonitorDefinition, HeartbeatMonitor>;

export function probeOf(monitor: ProbedMonitor): Probe {
  const { type, target } = monitor;
  const timeoutMs = durationMs(monitor.timeout);
  switch (type) {
    case 'http': {
      const {
        expect: statuses,
        contains,
        follow,
        verify,
        certificate_days: certificateDays,
      } = monitor;
      return { type, timeoutMs, url: target, statuses, contains, follow, verify, certificateDays };
    }
    case 'tcp':
      return { type, timeoutMs, host: '', port: 0, ...splitAddress(target) };
    case 'dns': {
      const expected = splitRecords(monitor.expect);
      return {
        type,
        timeoutMs,
        name: target,
        record: monitor.record,
        server: monitor.server,
        expected,
      };
    }
    case 'ping':
      return { type, timeoutMs, host: target };
  }
}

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

function isTimeZone(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone !== undefined;
  } catch {
    return false;
  }
}

function splitAddress(address: string): { host: string; port: number } | undefined {
  const [, bracketed, plain, digits] =
    /^(?:\[([\da-f:.]+)\]|([^:]+)):(\d{1,5})$/i.exec(address) ?? [];
  const [name, port] = [bracketed ?? plain ?? '', Number(digits)];
  return HOST_FORM.test(name) && port >= 1 && port <= 65_535 ? { host: name, port } : undefined;
}
