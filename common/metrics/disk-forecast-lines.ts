import { DAY_MS } from '@/common/base/duration';
import type { DiskForecast } from './disk-forecast';

/** A later time is too uncertain to show. */
export const FORECAST_MS_MAX = 365 * DAY_MS;
const POINTS = 40;
/** Keeps the history readable beside a long forecast, at the cost of a second time scale. */
const HISTORY_SHARE_MIN = 0.3;

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

interface UsageSeries {
  readonly labels: Readonly<Record<string, string>>;
  readonly samples: readonly (readonly [atMs: number, percent: number | null])[];
}

/** SVG paths in a box of 100 by 100, whose top edge is a full disk. */
export interface ForecastLines {
  readonly history: string;
  /** Empty if the trend is unknown. */
  readonly forecast: string;
  /** Where the history ends. */
  readonly nowX: number;
}

/** The input of `metrics.rangeQuery` for the usage of these disks. */
export function usageQuery(
  disks: readonly DiskForecast[],
  period: Period,
): Period & { readonly query: string; readonly step: string } {
  const nodes = [...new Set(disks.map(({ node }) => node))].sort();
  const selectors = nodes.map((node) => `diskusage_pct_used{node=${JSON.stringify(node)}}`);
  return { query: selectors.join(' or '), ...period, step: `${stepMsOf(period) / 1_000}s` };
}

export function forecastLines(
  { node, mount, usedPercent, fullInMs }: DiskForecast,
  series: readonly UsageSeries[],
  period: Period,
): ForecastLines {
  const periodMs = period.toMs - period.fromMs;
  const aheadMs =
    fullInMs === null || fullInMs === Infinity ? periodMs : Math.min(fullInMs, FORECAST_MS_MAX);
  const nowX = round(100 * Math.max(HISTORY_SHARE_MIN, periodMs / (periodMs + aheadMs)));
  const own = series.find(({ labels }) => labels.node === node && labels.mount === mount);
  let [history, lastMs] = ['', Number.NEGATIVE_INFINITY];
  for (const [atMs, percent] of own?.samples ?? []) {
    if (percent === null) continue;
    const point = pointOf((nowX * (atMs - period.fromMs)) / periodMs, percent);
    history += atMs - lastMs > stepMsOf(period) ? `M${point}h0` : `L${point}`;
    lastMs = atMs;
  }
  if (usedPercent === null || !fullInMs) return { history, forecast: '', nowX };
  const endPercent = usedPercent + ((100 - usedPercent) * aheadMs) / fullInMs;
  return { history, forecast: `M${pointOf(nowX, usedPercent)}L${pointOf(100, endPercent)}`, nowX };
}

function stepMsOf({ fromMs, toMs }: Period): number {
  return (toMs - fromMs) / POINTS;
}

function pointOf(x: number, percent: number): string {
  return `${round(x)} ${round(100 - Math.min(100, percent))}`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
