import { AppError } from '@/common/base/errors';
import { numberText } from '@/common/metrics/promql/matrix-text';
import { STALE_MARKER } from '@/common/metrics/series/stale-marker';
import type { SentLabels, WrittenSeries } from '../prometheus/series-batch';
import { labelsOfAttributes, metricName } from './otlp-names';
import type { HistogramPoint, Metric, Point, ResourceMetrics } from './otlp-request';

const SERIES_MAX = 100_000;
const LABELS_MAX = 64;
const NO_RECORDED_VALUE = 1;
/** Resource attributes such as a command line can exceed the limit of a label value. */
const INFO_LENGTH_MAX = 128;

const DELTA =
  'delta temporality is not supported; set OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE=cumulative';

const MERGED =
  'several resources have the same labels; set service.instance.id, or add ?promote=ATTRIBUTE to the URL';

/** They identify a resource that has no `service.instance.id`. */
const IDENTIFYING = [
  'host_name',
  'container_name',
  'k8s_cluster_name',
  'k8s_node_name',
  'k8s_namespace_name',
  'k8s_pod_name',
  'k8s_container_name',
];

/** A name suffix, a value and an optional label. */
type Value = readonly [suffix: string, value: number, label?: SentLabels[number]];

/** Converts the data points of a request to Prometheus series. */
export class OtlpSeries {
  readonly series: WrittenSeries[] = [];
  /** Why data points were rejected, with the first metric for each reason. */
  readonly problems = new Map<string, string>();
  rejectedPoints = 0;
  /** `job` and `instance` of the current resource. */
  #target: SentLabels = [];
  #latestMs = 0;
  readonly #promoted: readonly string[];
  /** Labels from the attributes of the current resource. Those of a data point take priority. */
  #identity: SentLabels = [];
  #resource = '';
  /** The resource that first wrote each series. */
  readonly #owners = new Map<string, string>();

  /** @throws {AppError} INVALID for too many series */
  constructor(resources: readonly ResourceMetrics[], promoted: readonly string[] = []) {
    this.#promoted = promoted.map((key) => key.trim().replaceAll(/\W/g, '_'));
    for (const resource of resources) this.#addResource(resource);
  }

  #addResource({ resource, scopeMetrics }: ResourceMetrics): void {
    const {
      service_namespace: namespace,
      service_name: name,
      service_instance_id: instance = '',
      ...others
    } = Object.fromEntries(labelsOfAttributes(resource?.attributes ?? []));
    const job = [namespace, name].filter(Boolean).join('/');
    this.#target = Object.entries({ job, instance }).filter(([, value]) => value !== '');
    const promoted = instance === '' ? [...IDENTIFYING, ...this.#promoted] : this.#promoted;
    this.#identity = Object.entries(others).filter(([label]) => promoted.includes(label));
    this.#resource = JSON.stringify(others);
    this.#latestMs = 0;
    for (const metric of scopeMetrics.flatMap(({ metrics }) => metrics)) this.#addMetric(metric);
    const info = Object.entries(others).map(([label, value]) => [label, shortened(value)] as const);
    if (info.length > 0 && this.#latestMs > 0) this.#add('target_info', info, this.#latestMs, 1);
  }

  #addMetric(metric: Metric): void {
    const { name, unit, gauge, sum, histogram, exponentialHistogram } = metric;
    const accumulated = sum ?? histogram;
    if (accumulated?.aggregationTemporality === false) {
      this.#reject(name, DELTA, accumulated.dataPoints.length);
      return;
    }
    if (exponentialHistogram) {
      const reason = 'exponential histograms are not supported; use explicit buckets';
      this.#reject(name, reason, exponentialHistogram.dataPoints.length);
    }
    const cumulativeKind = sum?.isMonotonic ? 'counter' : 'other';
    const base = metricName(name, unit, gauge ? 'gauge' : cumulativeKind);
    for (const point of (gauge ?? sum)?.dataPoints ?? []) {
      this.#addPoint(base, point, [['', point.asDouble ?? point.asInt ?? Number.NaN]]);
    }
    this.#addDistributions(base, metric);
  }

  #addDistributions(base: string, { name, histogram, summary }: Metric): void {
    for (const point of histogram?.dataPoints ?? []) {
      const { length } = point.bucketCounts;
      if (length === 0 || length === point.explicitBounds.length + 1) {
        this.#addPoint(base, point, [...totalsOf(point), ...bucketsOf(point)]);
      } else this.#reject(name, 'the bucket counts do not match the bounds', 1);
    }
    for (const point of summary?.dataPoints ?? []) {
      const quantiles = point.quantileValues.map(
        ({ quantile, value }): Value => ['', value, ['quantile', numberText(quantile)]],
      );
      this.#addPoint(base, point, [...totalsOf(point), ...quantiles]);
    }
  }

  #addPoint(
    base: string,
    { attributes, timeUnixNano, flags }: Point,
    values: readonly Value[],
  ): void {
    const atMs = Math.floor(timeUnixNano / 1e6);
    if (!(atMs > 0) || attributes.length > LABELS_MAX) {
      this.#reject(base, `a data point needs a time and at most ${LABELS_MAX} attributes`, 1);
      return;
    }
    const labels = [...this.#identity, ...labelsOfAttributes(attributes)];
    const key = JSON.stringify([base, this.#target, labels]);
    if ((this.#owners.get(key) ?? this.#resource) !== this.#resource) {
      this.#reject(base, MERGED, 1);
      return;
    }
    this.#owners.set(key, this.#resource);
    this.#latestMs = Math.max(this.#latestMs, atMs);
    for (const [suffix, value, label] of values) {
      const all = label === undefined ? labels : [...labels, label];
      this.#add(base + suffix, all, atMs, flags & NO_RECORDED_VALUE ? STALE_MARKER : value);
    }
  }

  #add(name: string, own: SentLabels, atMs: number, value: number): void {
    if (this.series.length === SERIES_MAX) {
      throw new AppError('INVALID', `Expected at most ${SERIES_MAX} samples in one request.`);
    }
    const isInUse = (label: string) => this.#target.some(([taken]) => taken === label);
    const renamed = own.map(
      ([label, text]) => [isInUse(label) ? `exported_${label}` : label, text] as const,
    );
    const labels = new Map([...renamed, ...this.#target, ['__name__', name]]);
    this.series.push({ labels: [...labels], times: [atMs], values: [value] });
  }

  #reject(metric: string, reason: string, points: number): void {
    this.rejectedPoints += points;
    if (points > 0 && !this.problems.has(reason)) this.problems.set(reason, shortened(metric));
  }
}

function totalsOf({ count, sum }: Pick<HistogramPoint, 'count' | 'sum'>): Value[] {
  return typeof sum === 'number'
    ? [
        ['_count', count],
        ['_sum', sum],
      ]
    : [['_count', count]];
}

/** OTLP counts each bucket separately; Prometheus counts cumulatively. */
function bucketsOf({ explicitBounds, bucketCounts, count }: HistogramPoint): Value[] {
  let total = 0;
  const buckets = explicitBounds.map((bound, index): Value => {
    total += bucketCounts[index] ?? 0;
    return ['_bucket', total, ['le', numberText(bound)]];
  });
  return [...buckets, ['_bucket', count, ['le', '+Inf']]];
}

function shortened(text: string): string {
  if (text.length <= INFO_LENGTH_MAX) return text;
  return `${text.slice(0, INFO_LENGTH_MAX - 1).replace(/\p{Surrogate}$/u, '')}…`;
}
