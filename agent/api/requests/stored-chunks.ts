import type { SampleStore } from '@/agent/metrics/sample-store';
import { AppError } from '@/common/base/errors';
import type { SeriesDescription } from '@/common/base/metric';
import type { SeriesSelector } from '@/common/metrics/range';
import { CHUNK_SAMPLES_MAX, encodeChunk } from '@/common/metrics/series/chunk-codec';
import type { ReportedChunks, StoredQuery } from '@/common/metrics/stored-samples';

/**
 * The locally stored chunks of the given series.
 * @throws {AppError} CONFLICT, INVALID
 */
export async function storedChunks(
  store: SampleStore | undefined,
  { select, fromMs, toMs }: StoredQuery,
): Promise<ReportedChunks> {
  if (store === undefined) {
    throw new AppError('CONFLICT', 'Local sample storage is disabled. See store.enabled.');
  }
  const wanted = store
    .series()
    .filter(({ series }) => select.some((selector) => isSelected(series, selector)));
  const ids = wanted.map(({ id }) => id);
  const found = await store.samples(ids, fromMs, toMs);
  return wanted.flatMap(({ id, series: { metric, labels } }) => {
    const samples = found.get(id);
    if (samples === undefined) return [];
    if (samples.times.length > CHUNK_SAMPLES_MAX) {
      throw new AppError('INVALID', `Too many samples for ${metric}. Use a shorter time range.`);
    }
    return [{ metric, labels, chunk: Buffer.from(encodeChunk(samples)).toString('base64') }];
  });
}

function isSelected(series: SeriesDescription, { metric, labels }: SeriesSelector): boolean {
  if (series.metric !== metric) return false;
  return Object.entries(labels).every(([name, value]) => series.labels[name] === value);
}
