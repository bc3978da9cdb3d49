import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { moment } from '@/common/base/moment';
import { assertValueCount, stepsBetween } from '@/common/metrics/promql/http-api';
import type { Outcome, VectorSeries } from '@/common/metrics/promql/vector';
import type { PrometheusRequest } from './prometheus-service';

const query = z
  .string()
  .min(1)
  .max(16_384)
  .describe('A PromQL expression that returns an instant vector or a scalar.');

export const promqlInstant = z.strictObject({
  query,
  atMs: moment.optional().describe('Default: now.'),
});

export const promqlRange = z.strictObject({
  query,
  fromMs: moment,
  toMs: moment,
  step: z.string().max(32).default('1m').describe('The time between samples, such as 15s.'),
});

export interface PromqlSample {
  readonly labels: Readonly<Record<string, string>>;
  /** Null for NaN and infinities. */
  readonly value: number | null;
}

export interface PromqlSeries {
  readonly labels: Readonly<Record<string, string>>;
  /** Time in milliseconds and value, which is null for NaN and infinities. */
  readonly samples: readonly (readonly [atMs: number, value: number | null])[];
}

export interface PromqlInstantResult {
  readonly series: readonly PromqlSample[];
  /** Why the result is approximate or incomplete. */
  readonly warnings: readonly string[];
}

export interface PromqlRangeResult {
  readonly series: readonly PromqlSeries[];
  /** Why the result is approximate or incomplete. */
  readonly warnings: readonly string[];
}

export async function queryInstant(
  source: PrometheusRequest,
  text: string,
  atMs: number,
): Promise<PromqlInstantResult> {
  const outcome = await source.instant(text, atMs);
  if (outcome.kind !== 'scalar' && outcome.kind !== 'vector') {
    throw new AppError(
      'INVALID',
      'Expected an instant vector or a scalar. For samples over time, use metrics.rangeQuery.',
    );
  }
  const series = seriesOf(outcome).map(({ labels, values }) => ({
    labels: { ...labels },
    value: finite(values[0]),
  }));
  return { series, warnings: [...source.warnings] };
}

export async function queryRange(
  source: PrometheusRequest,
  input: z.output<typeof promqlRange>,
): Promise<PromqlRangeResult> {
  const steps = stepsBetween(input.fromMs, input.toMs, input.step);
  const found = seriesOf(await source.query(input.query, steps));
  assertValueCount(found.length * steps.count);
  const series = found.map(({ labels, values }) => ({
    labels: { ...labels },
    samples: Array.from(values).flatMap((value, step) =>
      value === undefined ? [] : [[steps.startMs + step * steps.stepMs, finite(value)] as const],
    ),
  }));
  return { series, warnings: [...source.warnings] };
}

function seriesOf(outcome: Outcome): readonly VectorSeries[] {
  return outcome.kind === 'scalar' ? [{ labels: {}, values: outcome.values }] : outcome.series;
}

function finite(value: number = Number.NaN): number | null {
  return Number.isFinite(value) ? value : null;
}
