import type { SeriesDescription } from '@/common/base/metric';

export function gauge(path: string): SeriesDescription {
  return { metric: path, labels: {}, path, unit: 'count', kind: 'gauge', help: 'A number.' };
}
