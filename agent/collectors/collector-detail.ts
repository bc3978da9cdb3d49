import type { FactValue } from '@/common/base/fact';
import type { SeriesDescription } from '@/common/base/metric';
import type { CollectorReport, CollectorRunner } from './runner';

/**
 * A collector's status and last good data.
 * @throws {AppError} NOT_FOUND
 */
export function collectorDetail(runner: CollectorRunner, name: string): CollectorDetail {
  const report = runner.report(name);
  const data = runner.tree(name);
  if (data === undefined) return { ...report, data: null };
  const { atMs, samples, facts } = data;
  return { ...report, data: { atMs, samples, facts } };
}

export interface CollectorDetail extends CollectorReport {
  /** The last good data; null if there is none. */
  readonly data: {
    readonly atMs: number;
    readonly samples: readonly { readonly series: SeriesDescription; readonly value: number }[];
    readonly facts: FactValue;
  } | null;
}
