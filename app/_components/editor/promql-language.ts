import type { Completion } from '@codemirror/autocomplete';
import type { Extension } from '@codemirror/state';
import {
  type CompleteStrategy,
  newCompleteStrategy,
  PromQLExtension,
} from '@prometheus-io/codemirror-promql';
import { asLabelName, asMetricName } from '@/common/metrics/promql/metric-labels';
import { isPromql } from '@/common/metrics/target-language';
import type { MetricNames } from './use-metric-names';

/** PromQL highlighting and completion. Graphite queries get none. The server reports errors. */
export function promqlLanguage(names: MetricNames): Extension {
  const strategy = promqlCompletion(names);
  const completeStrategy: CompleteStrategy = {
    promQL: (context) =>
      isPromql(context.state.doc.lineAt(context.pos).text) ? strategy.promQL(context) : null,
  };
  return new PromQLExtension()
    .activateLinter(false)
    .setComplete({ completeStrategy })
    .asExtension();
}

/** Completes from the metric catalogue, since the Prometheus API accepts only tokens. */
export function promqlCompletion({ metrics, nodes }: MetricNames): CompleteStrategy {
  async function labelsOf(name = '') {
    return (await metrics())
      .filter(({ metric }) => name === '' || asMetricName(metric) === name)
      .flatMap(({ labels }) => Object.entries(labels))
      .map(([label, values]) => ({ label: asLabelName(label), values }));
  }
  const strategy = newCompleteStrategy({
    remote: {
      metricNames: async () => (await metrics()).map(({ metric }) => asMetricName(metric)),
      metricMetadata: async () =>
        Object.fromEntries(
          (await metrics()).map(({ metric, unit, help }) => [
            asMetricName(metric),
            [{ type: unit, help }],
          ]),
        ),
      labelNames: async (metric) => [
        ...new Set(['node', ...(await labelsOf(metric)).map(({ label }) => label)]),
      ],
      async labelValues(name, metric) {
        if (name === 'node') return nodes();
        const labels = (await labelsOf(metric)).filter(({ label }) => label === name);
        return [...new Set(labels.flatMap(({ values }) => values.map(({ value }) => value)))];
      },
      series: async () => [],
      flags: async () => ({}),
    },
  });
  return {
    async promQL(context) {
      const found = await strategy.promQL(context);
      return found && { ...found, options: found.options.map(withVisibleHelp) };
    },
  };
}

/** The library shows help only for the selected entry, and none is selected at first. */
function withVisibleHelp(option: Completion): Completion {
  return typeof option.info === 'string' && option.info !== ''
    ? { ...option, detail: option.info }
    : option;
}
