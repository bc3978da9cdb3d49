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

interface Warned {
  /** Why the query's result is approximate or incomplete. Absent if it is exact. */
  readonly warnings?: readonly string[];
}

export interface PromqlSample extends Warned {
  readonly labels: Readonly<Record<string, string>>;
  /** Null for NaN and infinities. */
  readonly value: number | null;
}

export interface PromqlSeries extends Warned {
  readonly labels: Readonly<Record<string, string>>;
  /** Time in milliseconds and value, which is null for NaN and infinities. */
  readonly samples: readonly (readonly [atMs: number, value: number | null])[];
}

export async function queryInstant(
  source: PrometheusRequest,
  text: string,
  atMs: number,
): Promise<PromqlSample[]> {
  const outcome = await source.instant(text, atMs);
  if (outcome.kind !== 'scalar' && outcome.kind !== 'vector') {
    throw new AppError(
      'INVALID',
      'Expected an instant vector or a scalar. For samples over time, use metrics.rangeQuery.',
    );
  }
  return seriesOf(outcome).map(({ labels, values }) => ({
    labels: { ...labels },
    ...warningsOf(source),
    value: finite(values[0]),
  }));
}

export async function queryRange(
  source: PrometheusRequest,
  input: z.output<typeof promqlRange>,
): Promise<PromqlSeries[]> {
  const steps = stepsBetween(input.fromMs, input.toMs, input.step);
  const series = seriesOf(await source.query(input.query, steps));
  assertValueCount(series.length * steps.count);
  return series.map(({ labels, values }) => ({
    labels: { ...labels },
    ...warningsOf(source),
    samples: Array.from(values).flatMap((value, step) =>
      value === undefined ? [] : [[steps.startMs + step * steps.stepMs, finite(value)] as const],
    ),
  }));
}

function warningsOf({ warnings }: PrometheusRequest): Warned {
  return warnings.size === 0 ? {} : { warnings: [...warnings] };
}

function seriesOf(outcome: Outcome): readonly VectorSeries[] {
  return outcome.kind === 'scalar' ? [{ labels: {}, values: outcome.values }] : outcome.series;
}

function finite(value: number = Number.NaN): number | null {
  return Number.isFinite(value) ? value : null;
}
