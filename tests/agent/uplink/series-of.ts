import type { SeriesDescription } from '@/common/base/metric';

export function seriesOf(metric: string): SeriesDescription {
  return { metric, labels: {}, path: metric, unit: 'count', kind: 'gauge', help: '' };
}
