import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { decodeExportRequest } from './otlp-protobuf';

/** JSON writes 64-bit integers, NaN and infinities as strings. */
const number = z
  .custom<number | string>(
    (value) =>
      typeof value === 'number' ||
      (typeof value === 'string' && /^(?:-?\d[\d.e+-]*|-?Infinity|NaN)$/i.test(value)),
    'expected a number',
  )
  .transform(Number);

/** A missing or null field has its default value. */
const orElse = <Schema extends z.ZodType>(schema: Schema, fallback: z.output<Schema>) =>
  schema.nullish().transform((value) => value ?? fallback);
const list = <Schema extends z.ZodType>(item: Schema) => orElse(z.array(item), []);
const text = orElse(z.string(), '');

const attributes = list(z.object({ key: text, value: z.unknown().optional() }));
const point = z.object({ attributes, timeUnixNano: orElse(number, 0), flags: orElse(number, 0) });
const distribution = point.extend({ count: orElse(number, 0), sum: number.nullish() });
const numberPoint = point.extend({ asDouble: number.nullish(), asInt: number.nullish() });
const histogramPoint = distribution.extend({
  bucketCounts: list(number),
  explicitBounds: list(number),
});
const summaryPoint = distribution.extend({
  quantileValues: list(z.object({ quantile: orElse(number, 0), value: orElse(number, 0) })),
});

const CUMULATIVE = [2, 'AGGREGATION_TEMPORALITY_CUMULATIVE'];
const isCumulative = z
  .union([z.number(), z.string()])
  .nullish()
  .transform((value) => CUMULATIVE.includes(value ?? 0));

const metric = z.object({
  name: z.string().min(1),
  unit: text,
  gauge: z.object({ dataPoints: list(numberPoint) }).nullish(),
  sum: z
    .object({
      dataPoints: list(numberPoint),
      aggregationTemporality: isCumulative,
      isMonotonic: z.boolean().nullish(),
    })
    .nullish(),
  histogram: z
    .object({ dataPoints: list(histogramPoint), aggregationTemporality: isCumulative })
    .nullish(),
  exponentialHistogram: z.object({ dataPoints: list(z.unknown()) }).nullish(),
  summary: z.object({ dataPoints: list(summaryPoint) }).nullish(),
});

const resourceMetrics = z.object({
  resource: z.object({ attributes }).nullish(),
  scopeMetrics: list(z.object({ metrics: list(metric) })),
});

const request = z.object({ resourceMetrics: list(resourceMetrics) });

export type Attributes = z.output<typeof attributes>;
export type Point = z.output<typeof point>;
export type HistogramPoint = z.output<typeof histogramPoint>;
export type Metric = z.output<typeof metric>;
export type ResourceMetrics = z.output<typeof resourceMetrics>;

/** Parses an OTLP metrics export. @throws {AppError} INVALID */
export function readExportRequest(body: Buffer, isJson: boolean): ResourceMetrics[] {
  let decoded: unknown;
  try {
    decoded = isJson ? JSON.parse(body.toString('utf8')) : decodeExportRequest(body);
  } catch (error) {
    throw invalid(messageOf(error));
  }
  const { data, error } = request.safeParse(decoded);
  if (data === undefined)
    throw invalid(`${error.issues[0]?.path.join('.')}: ${error.issues[0]?.message}`);
  const isOtherSignal =
    data.resourceMetrics.length === 0 &&
    Object.keys(decoded as object).some((key) => key !== 'resourceMetrics');
  if (isOtherSignal) throw invalid('expected resourceMetrics');
  return data.resourceMetrics;
}

function invalid(reason: string): AppError {
  return new AppError('INVALID', `Invalid OTLP metrics request: ${reason}.`);
}
