import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { labels } from '@/common/base/metric';
import { seriesSelector } from './range';

/** Selects a node's samples with `fromMs <= time < toMs`. */
export const storedQuery = z.strictObject({
  select: z.array(seriesSelector).min(1).max(8),
  fromMs: z.number().min(0),
  toMs: z.number().min(0),
});

export type StoredQuery = z.infer<typeof storedQuery>;

/** One chunk per non-empty series; see common/metrics/series/chunk-codec.ts. */
export const reportedChunks = z.array(
  z.object({ metric: machineText(256, 1), labels, chunk: z.base64() }),
);

export type ReportedChunks = z.infer<typeof reportedChunks>;

/** A series' raw samples, oldest first. */
export interface StoredSamples {
  readonly metric: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly samples: readonly (readonly [atMs: number, value: number])[];
}
