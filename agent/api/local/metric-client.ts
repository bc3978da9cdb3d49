import type { LocalMetric, MetricDump } from '@/agent/metrics/metric-api';
import type { CallAgent } from './local-client';

/** A series in Graphite's render format. */
export interface RenderedSeries {
  readonly target: string;
  readonly datapoints: readonly (readonly [value: number | null, atSeconds: number])[];
}

/** Times in Graphite syntax, such as `-1h`. */
export interface TimeRange {
  readonly from: string;
  readonly until: string;
}

/** The CLI's client for the agent's stored samples. Every call may throw {AppError}. */
export interface MetricClient {
  list(start: string): Promise<readonly LocalMetric[]>;
  dump(name: string, range: TimeRange): Promise<MetricDump>;
  /** @returns the metric's name on the node */
  put(name: string, value: number, atMs: number | undefined): Promise<string>;
  render(targets: readonly string[], range: TimeRange, points: number): Promise<RenderedSeries[]>;
}

/** Reading a year of many series is slow. */
const READ_MS_MAX = 30_000;

export function createMetricClient(call: CallAgent): MetricClient {
  return {
    list: (start) => call({ method: 'GET', path: `/v1/metrics?${new URLSearchParams({ start })}` }),
    dump: (name, range) =>
      call({
        method: 'GET',
        path: `/v1/metrics/${encodeURIComponent(name)}?${new URLSearchParams({ ...range })}`,
        timeoutMs: READ_MS_MAX,
      }),
    async put(name, value, atMs) {
      const body = JSON.stringify({ name, value, atMs });
      return (await call<{ name: string }>({ method: 'POST', path: '/v1/metrics', body })).name;
    },
    render(targets, range, points) {
      const given = new URLSearchParams(targets.map((target) => ['target', target]));
      for (const [name, value] of Object.entries(range)) given.set(name, value);
      given.set('maxDataPoints', String(points));
      return call({ method: 'POST', path: '/render', body: `${given}`, timeoutMs: READ_MS_MAX });
    },
  };
}
