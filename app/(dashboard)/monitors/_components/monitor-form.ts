import type { inferRouterInputs } from '@trpc/server';
import { slugOf } from '@/common/base/slug';
import type { MonitorDefinition } from '@/common/monitoring/monitor';
import type { AppRouter } from '@/server/api/app-router';

export type MonitorType = MonitorDefinition['type'];

export const MONITOR_TYPES = [
  { value: 'http', label: 'HTTP' },
  { value: 'tcp', label: 'TCP' },
  { value: 'dns', label: 'DNS' },
  { value: 'ping', label: 'Ping' },
  { value: 'heartbeat', label: 'Heartbeat' },
] as const satisfies readonly { value: MonitorType; label: string }[];

const DEFAULTS = {
  title: '',
  target: '',
  interval: '60s',
  timeout: '5s',
  attempts: '2',
  group: '',
  probes: '1',
  quorum: '1',
  expect: '',
  contains: '',
  certificate_days: '14',
  record: 'A',
  server: '',
  period: '1d',
  schedule: '',
  timezone: 'UTC',
  grace: '5m',
};

export type MonitorTextField = keyof typeof DEFAULTS;
export const MONITOR_TEXT_FIELDS = Object.keys(DEFAULTS);

export interface MonitorForm extends Readonly<Record<MonitorTextField, string>> {
  readonly type: MonitorType;
  readonly timing: 'period' | 'schedule';
  readonly nodes: readonly string[];
  readonly follow: boolean;
  readonly verify: boolean;
  readonly paused: boolean;
}

export function monitorForm(type: MonitorType, definition?: MonitorDefinition | null): MonitorForm {
  const given = Object.entries(definition ?? {}).map(([key, value]) => [
    key,
    typeof value === 'number' ? String(value) : value,
  ]);
  const timing = definition?.type === 'heartbeat' && definition.schedule ? 'schedule' : 'period';
  return {
    ...DEFAULTS,
    type,
    timing,
    nodes: [],
    follow: true,
    verify: true,
    paused: false,
    ...Object.fromEntries(given),
  };
}

type DefinitionInput = inferRouterInputs<AppRouter>['monitors']['test']['definition'];

/** The server validates it. */
export function definitionOf(form: MonitorForm): DefinitionInput {
  const { type, paused, interval, timeout, group, follow, verify, contains } = form;
  const title = titleOf(form);
  if (type === 'heartbeat') {
    const { timing, period, schedule, timezone, grace } = form;
    return {
      type,
      title,
      paused,
      grace,
      ...(timing === 'period' ? { period } : { schedule, timezone }),
    };
  }
  const target = form.target.trim();
  const expect = form.expect.trim();
  const probed = {
    title,
    paused,
    target,
    interval,
    timeout,
    group,
    nodes: [...form.nodes],
    attempts: Number(form.attempts),
    probes: Number(form.probes),
    quorum: Number(form.quorum),
  };
  if (type === 'dns')
    return { type, ...probed, expect, server: form.server.trim(), record: form.record as 'A' };
  if (type !== 'http') return { type, ...probed };
  const url = target === '' || target.includes('://') ? target : `https://${target}`;
  const certificateDays = Number(form.certificate_days);
  return {
    type,
    ...probed,
    target: url,
    contains,
    follow,
    verify,
    certificate_days: certificateDays,
    ...(expect !== '' && { expect }),
  };
}

/** Without a title, the target names the monitor. A query string may be secret and is left out. */
function titleOf({ title, target, type }: MonitorForm): string {
  const address = target
    .trim()
    .replace(/^\w+:\/\/|\/?(?:\?.*)?$/g, '')
    .slice(0, 64);
  return title.trim() || (type === 'heartbeat' ? '' : address);
}

export function monitorNameOf(form: MonitorForm): string {
  return slugOf(titleOf(form)) || slugOf(titleOf({ ...form, title: '' })) || form.type;
}

export function targetText(definition: MonitorDefinition | null): string {
  if (definition === null) return 'Invalid file';
  const type = MONITOR_TYPES.find(({ value }) => value === definition.type)?.label;
  if (definition.type !== 'heartbeat') return `${type} · ${definition.target}`;
  const { period, schedule, timezone } = definition;
  return `${type} · ${period === undefined ? `${schedule} (${timezone})` : `every ${period}`}`;
}
