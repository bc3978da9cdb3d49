import { z } from 'zod';

const SERIES_MAX = 1_000;
const SAMPLES_MAX = 10_000;

/** Samples submitted by a script, with Prometheus-style series names. */
export const sentSamples = z.strictObject({
  series: z
    .array(
      z.strictObject({
        /** `__name__` is the metric name. */
        labels: z.record(z.string(), z.string()),
        /** Time in milliseconds since 1970, and value. */
        samples: z
          .array(z.tuple([z.number().int().min(0), z.number()]))
          .min(1)
          .max(SAMPLES_MAX),
      }),
    )
    .min(1)
    .max(SERIES_MAX),
});

/** Result of a sample write. */
export interface TakenSamples {
  readonly samples: number;
  /** Why samples were rejected; empty if all were stored. */
  readonly problem: string;
}
