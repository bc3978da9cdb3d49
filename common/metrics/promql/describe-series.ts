import { digestOf } from '@/common/base/digest';
import { isKeyTooLong, type SeriesDescription, seriesKey, type Unit } from '@/common/base/metric';

/** What Prometheus knows a series by. */
export interface PrometheusSeries {
  readonly name: string;
  readonly labels: readonly (readonly [name: string, value: string])[];
}

/** What is said of all series of one name. */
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
 * A series of Prometheus as it is stored: its name behind `prometheus.metrics.`, its labels as they are.
 * @param family where it is known
 * @returns `undefined` when a name, a label or all together are longer than the store takes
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
  // For Prometheus an empty label is none; and a dictionary of JavaScript has no such key of its own.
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

/** Signs that end a reference or a word of it become `_`. */
function pathOf(metric: string, labels: readonly (readonly [string, string])[]): string {
  const words = labels.map(
    ([label, value]) => `${label}=${value.replace(/[\s\p{C}|{}"=;,.]/gu, '_')}`,
  );
  const path = [metric, ...words].join('.');
  if (path.length <= PATH_LENGTH_MAX) return path;
  const start = path.slice(0, PATH_LENGTH_MAX).replace(/\p{Surrogate}$/u, '');
  return `${start}…${digestOf(path).slice(0, 12)}`;
}

/** Without a type its name says it, by Prometheus' conventions. */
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
