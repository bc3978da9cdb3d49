import { digestOf } from '@/common/base/digest';
import { isKeyTooLong, type SeriesDescription, seriesKey, type Unit } from '@/common/base/metric';

/** A Prometheus series identity. */
export interface PrometheusSeries {
  readonly name: string;
  readonly labels: readonly (readonly [name: string, value: string])[];
}

/** Metadata shared by all series of a metric. */
export interface MetricFamily {
  readonly type: string;
  readonly help: string;
}

const NAME_LENGTH_MAX = 200;
const LABEL_NAME_LENGTH_MAX = 64;
const LABEL_VALUE_LENGTH_MAX = 256;
const PATH_LENGTH_MAX = 360;
const HELP_LENGTH_MAX = 512;

/** Prometheus' conventions have the unit at the end of a name. */
const UNITS: Readonly<Record<string, Unit>> = {
  seconds: 'seconds',
  bytes: 'bytes',
  ratio: 'ratio',
  celsius: 'celsius',
  hertz: 'hertz',
  percent: 'percent',
};

/**
 * Describes a Prometheus series for storage, prefixing its name with `prometheus.metrics.` and
 * keeping its labels.
 * @param family metadata, if known
 * @returns `undefined` if the name, a label or their total exceeds the store's limits
 */
export function describeSeries(
  { name, labels: given }: PrometheusSeries,
  family?: MetricFamily,
): SeriesDescription | undefined {
  const isLong = given.some(
    ([label, value]) =>
      label.length > LABEL_NAME_LENGTH_MAX || value.length > LABEL_VALUE_LENGTH_MAX,
  );
  if (isLong || name.length > NAME_LENGTH_MAX) return undefined;
  // Prometheus treats empty labels as absent, and `__proto__` cannot be assigned as an own key.
  const labels = given
    .filter(([label, value]) => value !== '' && label !== '__proto__')
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const metric = `prometheus.metrics.${name}`;
  const named = { metric, labels: Object.fromEntries(labels) };
  if (isKeyTooLong(seriesKey(named))) return undefined;
  return {
    metric,
    labels: named.labels,
    path: pathOf(metric, labels),
    unit: unitOf(name),
    kind: isCounter(name, family?.type) ? 'counter' : 'gauge',
    help: (family?.help ?? '').slice(0, HELP_LENGTH_MAX),
  };
}

/** Characters that would end a reference or segment become `_`. */
function pathOf(metric: string, labels: readonly (readonly [string, string])[]): string {
  const words = labels.map(
    ([label, value]) => `${label}=${value.replace(/[\s\p{C}|{}"=;,.]/gu, '_')}`,
  );
  const path = [metric, ...words].join('.');
  if (path.length <= PATH_LENGTH_MAX) return path;
  const start = path.slice(0, PATH_LENGTH_MAX).replace(/\p{Surrogate}$/u, '');
  return `${start}…${digestOf(path).slice(0, 12)}`;
}

/** Without a type, falls back to Prometheus naming conventions. */
function isCounter(name: string, type: string | undefined): boolean {
  if (type === undefined) return /_(?:total|bucket|count|sum)$/.test(name);
  if (type === 'counter') return !name.endsWith('_created');
  return /^(?:histogram|summary)$/.test(type) && /_(?:bucket|count|sum)$/.test(name);
}

function unitOf(name: string): Unit {
  if (/_(?:bucket|count|info|created)$/.test(name)) return 'count';
  const [, word = ''] = /_([a-z]+)$/.exec(name.replace(/_(?:total|sum)$/, '')) ?? [];
  return UNITS[word] ?? 'count';
}
