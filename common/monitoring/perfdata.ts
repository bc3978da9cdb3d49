import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import type { MetricKind, Unit } from '@/common/base/metric';

export const perfValue = z.strictObject({
  label: machineText(200, 1),
  value: z.number(),
  /** As the plugin wrote it: `s`, `ms`, `us`, `%`, `B`, `KB`, `c` or nothing. */
  unit: machineText(10),
  /** Ranges as the plugin wrote them, such as `10:20` or `@~:5`; empty when it gave none. */
  warning: machineText(64),
  critical: machineText(64),
  min: z.number().nullable(),
  max: z.number().nullable(),
});

/** One number that a plugin measured, with its thresholds. */
export type PerfValue = z.infer<typeof perfValue>;

const VALUES_MAX = 200;
/** Accepts a decimal comma, except where it could separate thousands, as in `1,234`. */
const NUMBER = String.raw`[-+]?(?:\d+(?:\.\d*|,(?!\d{3}(?!\d))\d+|(?<=\b0),\d+)?|\.\d+)(?:[eE][-+]?\d+)?`;
/** `'label'=value[UOM];[warn];[crit];[min];[max]`; a quote in a label is written twice. */
const ITEM = new RegExp(
  String.raw`(?:'((?:[^']|''){1,200})'|([^\s='|]{1,200}))=(${NUMBER}|U)([^\d\s;.,+-][^\s;,]{0,9})?((?:;[^\s;]{0,64}){0,4})(?=[\s;]|,(?!\d)|$)`,
  'gy',
);

/**
 * Parses the text after `|` in plugin output, skipping malformed items.
 * https://www.monitoring-plugins.org/doc/guidelines.html#AEN200
 * @param onAmbiguous receives items such as `a=1,234`, which are skipped
 */
export function parsePerfdata(
  text: string,
  limit = VALUES_MAX,
  onAmbiguous?: (item: string) => void,
): PerfValue[] {
  const values: PerfValue[] = [];
  for (let at = 0; at < text.length && values.length < limit;) {
    ITEM.lastIndex = at;
    const match = ITEM.exec(text);
    if (match === null) {
      const end = nextItem(text, at);
      const item = text.slice(at, end).trim();
      if (/=[-+]?\d+,\d/.test(item)) onAmbiguous?.(item.slice(0, 60));
      at = end;
      continue;
    }
    at = ITEM.lastIndex + 1;
    const value = perfValueOf(match);
    if (value !== undefined) values.push(value);
  }
  return values;
}

/** The offset after the next whitespace. A label without a value is skipped whole. */
function nextItem(text: string, from: number): number {
  const space = text.slice(from).search(/\s/);
  return space === -1 ? text.length : from + space + 1;
}

/** @returns `undefined` for `U`, an undetermined value */
function perfValueOf([, quoted, plain, number = '', unit = '', rest = '']: RegExpExecArray):
  | PerfValue
  | undefined {
  const value = number === 'U' ? Number.NaN : Number(number.replace(',', '.'));
  if (!Number.isFinite(value)) return undefined;
  const [, warning = '', critical = '', min = '', max = ''] = rest.replace(/,$/, '').split(';');
  const label = quoted === undefined ? (plain ?? '') : quoted.replaceAll("''", "'");
  return { label, value, unit, warning, critical, min: finite(min), max: finite(max) };
}

function finite(text: string): number | null {
  const value = Number(text.replace(',', '.'));
  return text === '' || !Number.isFinite(value) ? null : value;
}

interface Measure {
  readonly unit: Unit;
  readonly factor: number;
  readonly kind: MetricKind;
}

const MEASURES: Readonly<Record<string, Measure>> = {
  s: { unit: 'seconds', factor: 1, kind: 'gauge' },
  ms: { unit: 'ms', factor: 1, kind: 'gauge' },
  us: { unit: 'ms', factor: 1e-3, kind: 'gauge' },
  '%': { unit: 'percent', factor: 1, kind: 'gauge' },
  b: { unit: 'bytes', factor: 1, kind: 'gauge' },
  kb: { unit: 'bytes', factor: 1e3, kind: 'gauge' },
  mb: { unit: 'bytes', factor: 1e6, kind: 'gauge' },
  gb: { unit: 'bytes', factor: 1e9, kind: 'gauge' },
  tb: { unit: 'bytes', factor: 1e12, kind: 'gauge' },
  kib: { unit: 'bytes', factor: 2 ** 10, kind: 'gauge' },
  mib: { unit: 'bytes', factor: 2 ** 20, kind: 'gauge' },
  gib: { unit: 'bytes', factor: 2 ** 30, kind: 'gauge' },
  tib: { unit: 'bytes', factor: 2 ** 40, kind: 'gauge' },
  pib: { unit: 'bytes', factor: 2 ** 50, kind: 'gauge' },
  pb: { unit: 'bytes', factor: 1e15, kind: 'gauge' },
  c: { unit: 'count', factor: 1, kind: 'counter' },
};

/** Maps a plugin unit to a metric unit. Unknown units are counts. */
export function measureOf(unit: string): Measure {
  const key = unit.toLowerCase();
  const known = Object.hasOwn(MEASURES, key) ? MEASURES[key] : undefined;
  return known ?? { unit: 'count', factor: 1, kind: 'gauge' };
}
