import type { Unit } from '@/common/base/metric';
import type { CatalogueMetric } from '@/common/metrics/explore';
import { asLabelName, asMetricName } from '@/common/metrics/promql/metric-labels';

type LabelValues = Readonly<Record<string, string>>;

/** The metrics behind a chart's series. Graphite series are named by their paths. */
export function chartMetrics(
  metrics: readonly CatalogueMetric[],
  names: readonly string[],
): CatalogueMetric[] {
  const patternOf = ({ words }: CatalogueMetric) => {
    const parts = words.map((word) =>
      typeof word === 'string' ? word.replace(/\W/g, '\\$&') : '[^.]+',
    );
    return new RegExp(`\\.${parts.join('\\.')}(?![\\w.])`);
  };
  const found = names.flatMap(
    (name) =>
      metrics.find(({ metric }) => metric === name) ??
      metrics.find((metric) => patternOf(metric).test(name)) ??
      [],
  );
  return [...new Set(found)];
}

/** The metric's path in expressions; `*` for labels without a value. */
function collectorPath({ metric, words }: CatalogueMetric, labels: LabelValues): string[] {
  // Graphite words are sanitised, so the keys come from the metric's name.
  const keys = metric.split('.');
  return words.map((word) =>
    typeof word === 'string' ? (keys.shift() ?? word) : labels[word.label] || '*',
  );
}

function selectorOf({ metric }: CatalogueMetric, labels: LabelValues): string {
  const matchers = Object.entries(labels)
    .filter(([, value]) => value !== '')
    .map(([label, value]) => `${asLabelName(label)}=${JSON.stringify(value)}`);
  return `${asMetricName(metric)}${matchers.length === 0 ? '' : `{${matchers.join(', ')}}`}`;
}

export const CPU_IDLE = 'cpustats.%idle';

interface Measure {
  readonly name: string;
  readonly selector: string;
  readonly path: string[];
  readonly unit: Unit;
  readonly complement: boolean;
}

/** What a check compares. No collector reports total CPU usage, so it is derived from idle time. */
export function measureOf(
  metric: CatalogueMetric | undefined,
  labels: LabelValues,
  wantsUsage: boolean,
): Measure {
  if (metric === undefined)
    return { name: '', selector: '', path: [], unit: 'count', complement: false };
  const complement = metric.metric === CPU_IDLE && wantsUsage;
  return {
    name: complement ? 'CPU usage' : metric.metric,
    selector: `${complement ? '100 - ' : ''}${selectorOf(metric, labels)}`,
    path: collectorPath(metric, labels),
    unit: metric.unit,
    complement,
  };
}
