import { z } from 'zod';
import { machineText } from './machine-text';

/** Metric units that the dashboard and CLI can format. */
export const UNITS = [
  'bytes',
  'kB',
  'MB',
  'bytes/s',
  'percent',
  'ratio',
  'seconds',
  'ms',
  'celsius',
  'hertz',
  'MHz',
  'count',
  'per-second',
  'tasks',
  'pages',
  'jiffies',
] as const;

export type Unit = (typeof UNITS)[number];

/** `counter`: only grows until a restart; `gauge`: anything else. */
export type MetricKind = 'gauge' | 'counter';

export const labels = z.record(machineText(64), machineText(256));

/** Distinguishes series of one metric, such as `{ interface: 'eth0' }`. */
export type Labels = z.infer<typeof labels>;

/** Series metadata. */
export const seriesDescription = z.object({
  /** Collector and keys, excluding label values: `diskusage.pct_used`. */
  metric: machineText(256, 1),
  labels,
  /** The path in the collector's tree, as expressions write it: `diskusage./var.pct_used`. */
  path: machineText(512, 1),
  unit: z.enum(UNITS),
  kind: z.enum(['gauge', 'counter']),
  help: machineText(512),
});

export type SeriesDescription = z.infer<typeof seriesDescription>;

/** Two descriptions with the same key on one node are the same series. */
export function seriesKey(series: { readonly metric: string; readonly labels: Labels }): string {
  const parts: (string | undefined)[] = [series.metric];
  for (const name of Object.keys(series.labels).sort()) parts.push(name, series.labels[name]);
  return JSON.stringify(parts);
}

/** A PostgreSQL index entry is limited to 2,704 bytes, including the node ID. */
const KEY_BYTES_MAX = 2_000;

/** Whether a series key is too long for the server to store. */
export function isKeyTooLong(key: string): boolean {
  // A UTF-16 code unit needs at most three UTF-8 bytes.
  return key.length * 3 > KEY_BYTES_MAX && new TextEncoder().encode(key).length > KEY_BYTES_MAX;
}
