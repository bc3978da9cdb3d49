import { matcherOf } from '@/common/metrics/promql/matcher';
import { asMetricName, labelsOf } from '@/common/metrics/promql/metric-labels';
import type { SeriesIndex } from '@/common/metrics/promql/query-source';
import { keyOf } from '@/common/metrics/promql/vector';
import type { StoredSeries } from './series-registry';

/** Finds the agent's own series by their labels. */
export function indexOf(node: string, stored: readonly StoredSeries[]): SeriesIndex {
  const all = stored
    .map(({ id, series: { metric, labels, kind, unit } }) => ({
      id,
      labels: labelsOf(metric, node, labels),
      isCounter: kind === 'counter',
      unit,
    }))
    .sort((a, b) => (keyOf(a.labels) < keyOf(b.labels) ? -1 : 1));
  return {
    async find(matchers) {
      const tests = matchers.map(matcherOf);
      return all.filter(({ labels }) => tests.every((matches) => matches(labels)));
    },
    labels: async () => all.flatMap(({ labels }) => Object.keys(labels)),
    values: async (label) => all.flatMap(({ labels }) => labels[label] ?? []),
    describe: async () =>
      Object.fromEntries(
        stored.map(({ series: { metric, kind, help, unit } }) => [
          asMetricName(metric),
          [{ type: kind, help, unit }],
        ]),
      ),
  };
}
