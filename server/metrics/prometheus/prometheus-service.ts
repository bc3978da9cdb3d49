import {
  createPrometheusSource,
  type PrometheusSource,
} from '@/common/metrics/promql/query-source';
import type { SampleStore } from '../storage/sample-store';
import { SeriesByLabels, type SeriesByLabelsDeps } from './labelled-series';

export type PrometheusService = PrometheusSource;

interface PrometheusServiceDeps extends SeriesByLabelsDeps {
  readonly store: Pick<SampleStore, 'each' | 'seriesVersion'>;
}

/** Prometheus-compatible queries. */
export function createPrometheusService(deps: PrometheusServiceDeps): PrometheusService {
  return createPrometheusSource(new SeriesByLabels(deps), deps.store);
}
