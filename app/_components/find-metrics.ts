import type { CatalogueMetric } from '@/common/metrics/explore';

/** Metrics whose name, description or labels contain every word. Matches in the name come first. */
export function findMetrics(
  metrics: readonly CatalogueMetric[],
  query: string,
): readonly CatalogueMetric[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return metrics;
  const inName = ({ metric }: CatalogueMetric) =>
    words.filter((word) => metric.toLowerCase().includes(word)).length;
  return metrics
    .filter((metric) => {
      const text = textOf(metric);
      return words.every((word) => text.includes(word));
    })
    .sort((a, b) => inName(b) - inName(a));
}

function textOf({ metric, help, labels }: CatalogueMetric): string {
  const fixed = Object.entries(labels).flatMap(([label, values]) => [
    label,
    ...values.map(({ value }) => value),
  ]);
  return [metric, help, ...fixed].join(' ').toLowerCase();
}
