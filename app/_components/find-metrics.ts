import type { CatalogueMetric } from '@/common/metrics/explore';

/** Metrics whose name, description or labels contain every word. Matches in the name come first. */
export function findMetrics(
  metrics: readonly CatalogueMetric[],
  query: string,
): readonly CatalogueMetric[] {
  const words = comparable(query).split(/\s+/).filter(Boolean);
  if (words.length === 0) return metrics;
  const inName = ({ metric }: CatalogueMetric) =>
    words.filter((word) => comparable(metric).includes(word)).length;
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
  return comparable([metric, help, ...fixed].join(' '));
}

/** PromQL writes `cpustats.%user` as `cpustats_user`. */
function comparable(text: string): string {
  return text.toLowerCase().replaceAll('%', '').replaceAll('.', '_');
}
