import type { WrittenSeries } from '@/server/metrics/prometheus/series-batch';
import { readWriteRequest } from '@/server/metrics/prometheus/write-request';

/** Decodes all series of a remote write request. */
export function writtenSeries(body: Uint8Array): WrittenSeries[] {
  const batch = readWriteRequest(body);
  return batch.ends.map((end, place) => {
    const own = (column: readonly number[]) => column.slice(batch.ends[place - 1] ?? 0, end);
    return { labels: batch.labelsAt(place), times: own(batch.times), values: own(batch.values) };
  });
}
