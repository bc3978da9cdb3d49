import { handlePrometheusRequest } from '@/common/metrics/promql/http-api';
import { createPrometheusSource } from '@/common/metrics/promql/query-source';
import { NO_SAMPLES } from '@/common/metrics/series/samples';
import { indexOf } from './local-index';
import type { MetricApiDeps } from './metric-api';

/** Loaded on the first query, because the PromQL grammar is large. */
export async function handleLocalPrometheus(
  { store, clock, node }: Pick<MetricApiDeps, 'store' | 'clock' | 'node'>,
  path: string,
  given: URLSearchParams,
): Promise<string> {
  const source = createPrometheusSource(indexOf(node(), store.series()), {
    async each(ids, fromMs, toMs) {
      const found = await store.samplesWithMarkers(ids, fromMs, toMs);
      return ids.map((id) => found.get(id) ?? NO_SAMPLES);
    },
  });
  return handlePrometheusRequest(source, path, given, clock.wallMs());
}
