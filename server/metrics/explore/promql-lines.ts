import { HOUR_MS } from '@/common/base/duration';
import type { Unit } from '@/common/base/metric';
import type { ExploreQuery } from '@/common/metrics/explore';
import type { TimeSeries } from '@/common/metrics/graphite/time-series';
import { parseQuery } from '@/common/metrics/promql/parse-query';
import type { PrometheusSource } from '@/common/metrics/promql/query-source';
import type { Expression } from '@/common/metrics/promql/syntax';
import type { Labels } from '@/common/metrics/promql/vector';

const STEP_MS_MIN = 10_000;
const KEEPS_UNIT = /^(?:sum|avg|min|max|topk|bottomk|increase|(?:avg|min|max|last)_over_time)$/;
const RATE_UNITS: Partial<Record<Unit, Unit>> = { bytes: 'bytes/s' };

/** Evaluates PromQL at the end of each complete bucket of a chart, because it looks back. */
export async function promqlLines(
  source: PrometheusSource,
  text: string,
  { fromMs, toMs, points }: ExploreQuery,
  nowMs: number,
): Promise<TimeSeries[]> {
  const wantedMs = (toMs - fromMs) / points;
  const unitMs = wantedMs > HOUR_MS / 2 ? HOUR_MS : STEP_MS_MIN;
  const stepMs = Math.ceil(wantedMs / unitMs) * unitMs;
  const startMs = Math.floor(fromMs / stepMs) * stepMs;
  const complete = Math.floor((nowMs - startMs) / stepMs);
  const count = Math.max(1, Math.min(complete, Math.ceil((toMs - startMs) / stepMs)));
  const outcome = await source.query(text, { startMs: startMs + stepMs, stepMs, count });
  const series =
    outcome.kind === 'scalar' ? [{ labels: {}, values: outcome.values }] : outcome.series;
  return series.map(({ labels, values }) => ({
    name: legendOf(labels) || text,
    pathExpression: text,
    tags: labels,
    startSeconds: startMs / 1_000,
    stepSeconds: stepMs / 1_000,
    values: values.map((value = Number.NaN) => (Number.isFinite(value) ? value : null)),
    consolidateBy: 'average',
  }));
}

/** @param unit that of the metrics which the query read */
export function unitOfPromql(text: string, unit: Unit = 'count'): Unit {
  // Charts show seconds without fractions, which would hide latencies.
  return unitOf(parseQuery(text), unit === 'seconds' ? 'count' : unit);
}

function unitOf(expression: Expression | undefined, read: Unit): Unit {
  if (expression?.kind === 'selector') return read;
  if (expression?.kind !== 'call' && expression?.kind !== 'aggregation') return 'count';
  const inner = unitOf(expression.kind === 'call' ? expression.arguments[0] : expression.of, read);
  if (/^i?rate$/.test(expression.name)) return RATE_UNITS[inner] ?? 'per-second';
  return KEEPS_UNIT.test(expression.name) ? inner : 'count';
}

function legendOf({ __name__: name, node, ...others }: Labels): string {
  return [node, name, ...Object.entries(others).map((pair) => pair.join('='))]
    .filter(Boolean)
    .join(' ');
}
