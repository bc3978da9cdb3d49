import { MINUTE_MS } from '@/common/base/duration';
import type { Range, SeriesSelector } from '@/common/metrics/range';
import { fillShortGaps } from './fill-short-gaps';

type Values = readonly (number | null)[];

/** Recent node metrics: usage in percent, rates in bytes per second. Null is a gap. */
export interface VitalsHistory {
  /** Time window, ending now. */
  readonly spanMs: number;
  readonly cpu: Values;
  /** Covers the whole range regardless of `spanMs`, so that the rows of a table line up. */
  readonly cpuOfRange: Values;
  readonly memory: Values;
  readonly load: Values;
  readonly received: Values;
  readonly sent: Values;
}

const IDLE = 'cpustats.%idle';
const MEMORY = 'memory.phys_used';
const LOAD = 'loadaverage.load1';
const RECEIVED = 'networktraffic.recv_bytes/s';
const SENT = 'networktraffic.trans_bytes/s';
const TOTAL_RECEIVED = 'host_throughput.recv_bytes/s';
const TOTAL_SENT = 'host_throughput.trans_bytes/s';

export const CPU_SERIES: SeriesSelector = { metric: IDLE, labels: { cpu: 'cpu_all' } };

/** Source series for the vitals; see server/ingest/vitals.ts. */
export const VITALS_SERIES: readonly SeriesSelector[] = [
  CPU_SERIES,
  { metric: MEMORY, labels: {} },
  { metric: LOAD, labels: {} },
  { metric: RECEIVED, labels: {} },
  { metric: SENT, labels: {} },
  { metric: TOTAL_RECEIVED, labels: {} },
  { metric: TOTAL_SENT, labels: {} },
];

/** The window grows with the available history, so a new node's charts fill quickly. */
const SPANS_MS = [3, 5, 10, 15].map((minutes) => minutes * MINUTE_MS);

export function vitalsHistory(range: Range): VitalsHistory {
  // Agents of version 0.1.0 report no totals.
  const hasTotals = sumOf(range, TOTAL_SENT).some((value) => value !== null);
  const all = {
    cpu: sumOf(range, IDLE).map((idle) => (idle === null ? null : Math.max(0, 100 - idle))),
    memory: sumOf(range, MEMORY),
    load: sumOf(range, LOAD),
    received: sumOf(range, hasTotals ? TOTAL_RECEIVED : RECEIVED),
    sent: sumOf(range, hasTotals ? TOTAL_SENT : SENT),
  };
  const known = Math.max(...Object.values(all).map(bucketsSinceFirst));
  const spanMs =
    SPANS_MS.find((span) => span >= known * range.stepMs) ?? range.buckets * range.stepMs;
  const last = (values: Values) =>
    fillShortGaps(values, range.stepMs).slice(-Math.ceil(spanMs / range.stepMs));
  return {
    spanMs,
    cpu: last(all.cpu),
    cpuOfRange: fillShortGaps(all.cpu, range.stepMs),
    memory: last(all.memory),
    load: last(all.load),
    received: last(all.received),
    sent: last(all.sent),
  };
}

/** Number of buckets since the first value. */
function bucketsSinceFirst(values: Values): number {
  const first = values.findIndex((value) => value !== null);
  return first < 0 ? 0 : values.length - first;
}

/** Sums a metric's series, such as all interfaces. A bucket is null only if all series are. */
function sumOf(range: Range, metric: string): Values {
  const series = range.series.filter((one) => one.metric === metric);
  return Array.from({ length: range.buckets }, (_, bucket) => {
    const known = series
      .map(({ mean }) => mean[bucket])
      .filter((value) => typeof value === 'number');
    return known.length === 0 ? null : known.reduce((sum, value) => sum + value, 0);
  });
}

/** Buckets that count as current. The newest may still be empty. */
const LATEST_BUCKETS = 3;

/** The latest value; null if the recent buckets are empty. */
export function latestOf(values: Values): number | null {
  return values.slice(-LATEST_BUCKETS).findLast((value) => value !== null) ?? null;
}
