/**
 * OpenTelemetry names as Prometheus translates them by default.
 * Source: https://opentelemetry.io/docs/specs/otel/compatibility/prometheus_and_openmetrics/
 */
import type { Attributes } from './otlp-request';

const UNITS = new Map(
  Object.entries({
    d: 'days',
    h: 'hours',
    min: 'minutes',
    s: 'seconds',
    ms: 'milliseconds',
    us: 'microseconds',
    ns: 'nanoseconds',
    By: 'bytes',
    KiBy: 'kibibytes',
    MiBy: 'mebibytes',
    GiBy: 'gibibytes',
    TiBy: 'tibibytes',
    KBy: 'kilobytes',
    MBy: 'megabytes',
    GBy: 'gigabytes',
    TBy: 'terabytes',
    m: 'meters',
    V: 'volts',
    A: 'amperes',
    J: 'joules',
    W: 'watts',
    g: 'grams',
    Cel: 'celsius',
    Hz: 'hertz',
    '1': '',
    '%': 'percent',
  }),
);

const PER_UNITS = new Map(
  Object.entries({
    s: 'second',
    m: 'minute',
    h: 'hour',
    d: 'day',
    w: 'week',
    mo: 'month',
    y: 'year',
  }),
);

const DEPTH_MAX = 8;

/** `http.server.duration` in `ms` becomes `http_server_duration_milliseconds`. */
export function metricName(
  name: string,
  unit: string,
  kind: 'counter' | 'gauge' | 'other',
): string {
  let words = wordsOf(name);
  const [main = '', per = ''] = unit
    .split('/')
    .map((part) => (part.includes('{') ? '' : part.trim()));
  const mainWord = wordsOf(UNITS.get(main) ?? main).join('_');
  const perWord = wordsOf(PER_UNITS.get(per) ?? per).join('_');
  if (mainWord !== '' && !words.includes(mainWord)) words.push(mainWord);
  if (perWord !== '' && !words.includes(perWord)) words.push('per', perWord);
  const last = kind === 'counter' ? 'total' : kind === 'gauge' && unit === '1' && 'ratio';
  if (last) words = [...words.filter((word) => word !== last), last];
  return words.join('_').replace(/^(?=\d|$)/, '_');
}

function wordsOf(text: string): string[] {
  return text.match(/[a-zA-Z\d:]+/g) ?? [];
}

/** Values of attributes that map to the same label are joined with `;`. */
export function labelsOfAttributes(attributes: Attributes): Map<string, string> {
  const labels = new Map<string, string>();
  for (const { key, value } of attributes.toSorted((a, b) => (a.key < b.key ? -1 : 1))) {
    const name = key
      .replaceAll(/\W/g, '_')
      .replace(/^(?=\d|$)/, 'key_')
      .replace(/^(?=__)/, 'key');
    const plain = plainValue(value, 0) ?? '';
    const text = typeof plain === 'object' ? JSON.stringify(plain) : String(plain);
    labels.set(name, labels.has(name) ? `${labels.get(name)};${text}` : text);
  }
  return labels;
}

/** Unwraps an `AnyValue`. */
function plainValue(any: unknown, depth: number): unknown {
  const [kind, value] = Object.entries(any ?? {}).find(([, one]) => one !== null) ?? [];
  if (typeof value !== 'object') return value;
  const { values } = value as { readonly values?: unknown };
  if (!Array.isArray(values) || depth === DEPTH_MAX) return [];
  if (kind === 'arrayValue') return values.map((item) => plainValue(item, depth + 1));
  const named = values.filter((item) => typeof item?.key === 'string');
  return Object.fromEntries(named.map((item) => [item.key, plainValue(item.value, depth + 1)]));
}
