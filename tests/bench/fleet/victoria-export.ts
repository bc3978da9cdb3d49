import { createInterface } from 'node:readline';
import {
  mergeSamples,
  NO_SAMPLES,
  normalizeSamples,
  type Samples,
} from '@/common/metrics/series/samples';
import { openDirect } from '@/common/node/http-client';
import type { Sql } from '@/server/db/database';
import { findSeriesNames } from '@/server/metrics/victoria/series-store';
import { METRIC } from '@/server/metrics/victoria/write-request';

/** Reads everything with one export. Selecting each node's series would take half a second a node. */
export async function exportSamples(url: string, database: Sql) {
  const byName = new Map<string, Samples>();
  // The servers' clocks may be ahead.
  const address = `${url}/api/v1/export?match[]=${METRIC}&end=${Math.round(Date.now() / 1_000) + 86_400}`;
  const input = await openDirect(address, { timeoutMs: 1_800_000 }, {});
  for await (const line of createInterface({ input })) {
    const { metric, timestamps, values } = JSON.parse(line);
    const read = normalizeSamples({
      times: new Float64Array(timestamps),
      values: new Float64Array(values),
    });
    byName.set(metric.series, mergeSamples(byName.get(metric.series) ?? NO_SAMPLES, read));
  }
  return async (ids: readonly number[]): Promise<Map<number, Samples>> => {
    const names = await findSeriesNames(database, ids);
    return new Map(names.map(({ id, name }) => [id, byName.get(name) ?? NO_SAMPLES]));
  };
}
