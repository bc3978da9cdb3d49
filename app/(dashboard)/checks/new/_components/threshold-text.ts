import type { Unit } from '@/common/base/metric';

type Factors = Readonly<Record<string, number>>;

const BYTES: Factors = {
  b: 1,
  kb: 1e3,
  mb: 1e6,
  gb: 1e9,
  tb: 1e12,
  kib: 2 ** 10,
  mib: 2 ** 20,
  gib: 2 ** 30,
  tib: 2 ** 40,
};
const RATES: Factors = Object.fromEntries(
  Object.entries(BYTES).map(([name, factor]) => [`${name}/s`, factor]),
);
const TIMES: Factors = { ms: 1, s: 1e3, m: 6e4, min: 6e4, h: 3.6e6, d: 8.64e7 };

interface Scale {
  /** Describes the accepted input. */
  readonly form: string;
  readonly suffixes: Factors;
  /** The factor of the metric's own unit. */
  readonly base: number;
}

const PLAIN: Scale = { form: 'a number without a unit', suffixes: {}, base: 1 };
const SCALES: Readonly<Partial<Record<Unit, Scale>>> = {
  percent: { form: 'a percentage, such as 90', suffixes: { '%': 1 }, base: 1 },
  ratio: { form: 'a ratio, such as 0.9 or 90%', suffixes: { '%': 1 }, base: 100 },
  bytes: { form: 'bytes, or a size such as 2 GiB', suffixes: BYTES, base: 1 },
  kB: { form: 'KiB, or a size such as 2 GiB', suffixes: BYTES, base: 2 ** 10 },
  MB: { form: 'MiB, or a size such as 2 GiB', suffixes: BYTES, base: 2 ** 20 },
  'bytes/s': { form: 'bytes per second, or a rate such as 10 MiB/s', suffixes: RATES, base: 1 },
  seconds: { form: 'seconds, or a duration such as 5m', suffixes: TIMES, base: 1e3 },
  ms: { form: 'milliseconds, or a duration such as 2s', suffixes: TIMES, base: 1 },
  celsius: { form: 'degrees Celsius, such as 80', suffixes: { c: 1, '°c': 1 }, base: 1 },
};

/** `a percentage, such as 90` */
export function thresholdForm(unit: Unit): string {
  return (SCALES[unit] ?? PLAIN).form;
}

/** @returns the value in the metric's unit; null if the text is empty, NaN if it is invalid */
export function parseThreshold(text: string, unit: Unit): number | null {
  if (text.trim() === '') return null;
  // `1,000` is one or a thousand, depending on the writer.
  if (/[1-9]\d*,\d{3}(?!\d)/.test(text)) return Number.NaN;
  const [, digits, suffix = ''] =
    /^([+-]?[\d.,]+(?:e[+-]?\d+)?)\s*(.*)$/.exec(text.trim().toLowerCase()) ?? [];
  const { suffixes, base } = SCALES[unit] ?? PLAIN;
  const number = Number(digits?.replace(',', '.'));
  const value = suffix === '' ? number : (number * Number(suffixes[suffix])) / base;
  return Number.isFinite(value) ? value : Number.NaN;
}
