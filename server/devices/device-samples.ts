import { type SeriesDescription, seriesKey, type Unit } from '@/common/base/metric';
import { DEVICE_METRIC_PREFIX } from '@/common/monitoring/devices/device-metric';
import type { DeviceReading } from '@/common/monitoring/devices/device-reading';
import { noVitals, type VitalValues } from '@/server/ingest/vitals';
import type { TrackedPort } from './device-memory';

export interface DeviceSample {
  readonly series: SeriesDescription;
  readonly value: number;
}

interface PortMetric {
  readonly name: string;
  readonly title: string;
  readonly unit: Unit;
  readonly rate: keyof Pick<TrackedPort, 'inBytes' | 'outBytes' | 'inErrors' | 'outErrors'>;
}

export const PORT_METRICS: readonly PortMetric[] = [
  { name: 'port_in_bytes', title: 'Traffic in', unit: 'bytes/s', rate: 'inBytes' },
  { name: 'port_out_bytes', title: 'Traffic out', unit: 'bytes/s', rate: 'outBytes' },
  { name: 'port_in_errors', title: 'Errors in', unit: 'per-second', rate: 'inErrors' },
  { name: 'port_out_errors', title: 'Errors out', unit: 'per-second', rate: 'outErrors' },
];

const PORT_UP = { name: 'port_up', title: '1 if the port is up, else 0', unit: 'count' } as const;
const UPTIME = {
  name: 'uptime_seconds',
  title: 'Uptime of the SNMP agent',
  unit: 'seconds',
} as const;

type Metric = Pick<PortMetric, 'name' | 'title' | 'unit'> &
  Partial<Pick<SeriesDescription, 'kind'>>;

/** Only ports that are up have rates. Of several values for one series, the first counts. */
export function deviceSamples(
  { uptimeSeconds, profiles }: DeviceReading,
  ports: readonly TrackedPort[],
): DeviceSample[] {
  const samples = new Map<string, DeviceSample>();
  const add = (metric: Metric, labels: Record<string, string>, value: number | null) => {
    if (value === null) return;
    const series = {
      metric: `${DEVICE_METRIC_PREFIX}${metric.name}`,
      labels,
      path: ['snmp', ...Object.values(labels), metric.name].join('.'),
      unit: metric.unit,
      kind: metric.kind ?? 'gauge',
      help: metric.title,
    };
    const key = seriesKey(series);
    if (!samples.has(key)) samples.set(key, { series, value });
  };
  add(UPTIME, {}, uptimeSeconds);
  for (const port of ports) {
    const isUp = port.status === 'up';
    add(PORT_UP, { port: port.name }, port.status === 'unknown' ? null : Number(isUp));
    for (const metric of isUp ? PORT_METRICS : [])
      add(metric, { port: port.name }, port[metric.rate]);
  }
  for (const { metrics, items } of profiles) {
    for (const { name, values } of items)
      metrics.forEach((metric, at) => void add(metric, { item: name }, values[at] ?? null));
  }
  return [...samples.values()];
}

/** Profiles supply a node's key metrics by naming theirs accordingly. */
export function deviceVitals(samples: readonly DeviceSample[]): VitalValues {
  const named = (name: string) =>
    samples.filter(({ series }) => series.metric === `${DEVICE_METRIC_PREFIX}${name}`);
  const valuesOf = (name: string) => named(name).map(({ value }) => value);
  const [cpus, memory] = [valuesOf('cpu_percent'), valuesOf('memory_percent')];
  const [uptimeSeconds] = valuesOf(UPTIME.name);
  const vitals = noVitals();
  for (const { series, value } of named('disk_percent'))
    vitals.disks.set(series.labels.item ?? '', { percent: value });
  return {
    ...vitals,
    ...(uptimeSeconds !== undefined && { uptimeSeconds }),
    ...(memory.length > 0 && { memoryPercent: Math.max(...memory) }),
    ...(cpus.length > 0 && {
      cpuPercent: cpus.reduce((sum, one) => sum + one) / cpus.length,
      cpuCount: cpus.length,
    }),
  };
}
