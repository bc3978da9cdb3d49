import type { DashboardDescriptor, DashboardPanel } from '@/common/metrics/dashboard';
import type { CheckDescriptor } from '@/common/monitoring/check-status';
import { DEVICE_GROUP } from '@/common/monitoring/devices/device';
import { DEVICE_METRIC_PREFIX } from '@/common/monitoring/devices/device-metric';
import type { DeviceReading } from '@/common/monitoring/devices/device-reading';
import { ALL_KEYS, type NodeDocument } from '@/common/protocol/node-document';
import type { MeasuredCheck } from './advance-check';
import { PORT_METRICS } from './device-samples';

type Definition = Pick<MeasuredCheck, 'id' | 'level' | 'path'>;

/** The definitions that an agent would report for the device: its checks and dashboards. */
export function deviceDocuments(
  { ports, profiles }: DeviceReading,
  checks: readonly MeasuredCheck[],
  intervalMs: number,
): NodeDocument[] {
  const portsDashboard = { id: 'snmp.ports', level: 'core', path: '' } as const;
  const dashboards = [
    ...(ports.length === 0 ? [] : [dashboardOf(portsDashboard, 'Ports', PORT_METRICS)]),
    ...profiles.map((profile) => {
      const measured = profile.metrics.filter((_, at) =>
        profile.items.some(({ values }) => (values[at] ?? null) !== null),
      );
      return dashboardOf(profile, profile.summary.slice(0, 120), measured);
    }),
  ].filter(({ panels }) => panels.length > 0);
  return [
    ...documentsOf(
      'check',
      checks.map((check) => checkOf(check, intervalMs)),
    ),
    ...documentsOf('dashboard', dashboards),
  ];
}

function documentsOf(kind: NodeDocument['kind'], all: readonly { readonly id: string }[]) {
  return [
    { kind, key: ALL_KEYS, json: JSON.stringify(all.map(({ id }) => id)) },
    ...all.map((one) => ({ kind, key: one.id, json: JSON.stringify(one) })),
  ];
}

function identityOf({ id, level, path }: Definition) {
  const [pack = '', ...name] = id.split('.');
  return { id, pack, name: name.join('.'), level, path };
}

function checkOf(check: MeasuredCheck, intervalMs: number): CheckDescriptor {
  return {
    ...identityOf(check),
    summary: check.summary,
    attempts: check.attempts,
    way: 'evaluated',
    group: DEVICE_GROUP,
    intervalMs,
    hides: [],
    expressions: check.expressions ?? [],
    command: [],
    retryMs: null,
    forMs: 0,
    delay: null,
    expectEveryMs: null,
  };
}

function dashboardOf(
  definition: Definition,
  title: string,
  metrics: readonly { readonly name: string; readonly title: string }[],
): DashboardDescriptor {
  const panels = metrics.map(
    (metric): DashboardPanel => ({
      title: metric.title,
      help: '',
      kind: 'line',
      unit: null,
      series: [{ metric: `${DEVICE_METRIC_PREFIX}${metric.name}`, labels: {}, name: '' }],
    }),
  );
  return { ...identityOf(definition), title, group: DEVICE_GROUP, panels, leftOut: [] };
}
