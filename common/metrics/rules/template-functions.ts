import { RE2JS } from 're2js';
import { parsePromDuration } from '../promql/durations';
import { expandGroups } from '../promql/expand-groups';
import type { Labels } from '../promql/vector';
import { formatGeneral, formatValue, sprintf } from './go-format';

/** A query result, with the field names that templates use. */
export interface TemplateSample {
  readonly Labels: Labels;
  readonly Value: number;
}

export interface TemplateContext {
  readonly nowMs: number;
  readonly externalUrl: string;
  query(text: string): Promise<readonly TemplateSample[]>;
}

type TemplateFunction = (values: readonly unknown[], context: TemplateContext) => unknown;

const ENTITIES: Readonly<Record<string, string>> = { '<': '&lt;', '>': '&gt;', '&': '&amp;' };
const LARGE_PREFIXES = ['', 'k', 'M', 'G', 'T', 'P', 'E', 'Z', 'Y'];
const SMALL_PREFIXES = ['', 'm', 'u', 'n', 'p', 'f', 'a', 'z', 'y'];
const BINARY_PREFIXES = ['', 'ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei', 'Zi', 'Yi'];

const ofText =
  (apply: (...texts: string[]) => unknown): TemplateFunction =>
  (values) => {
    if (values.length >= apply.length) return apply(...values.map(formatValue));
    throw new Error(`expected ${apply.length} arguments, found ${values.length}`);
  };

const ofNumber =
  (apply: (value: number) => unknown): TemplateFunction =>
  ([given]) => {
    const value = toNumber(given);
    return Number.isFinite(value) ? apply(value) : formatGeneral(value);
  };

const comparison =
  (compare: (left: number, right: number) => boolean): TemplateFunction =>
  ([left, right]) => {
    if (typeof left === typeof right) return compare(left as number, right as number);
    throw new Error('incompatible types for comparison');
  };

/**
 * Go's built-in functions and those of Prometheus.
 * Source: https://prometheus.io/docs/prometheus/latest/configuration/template_reference/
 */
export const TEMPLATE_FUNCTIONS: ReadonlyMap<string, TemplateFunction> = new Map(
  Object.entries<TemplateFunction>({
    and: (values) => values.find((value) => !isTruthy(value)) ?? values.at(-1),
    or: (values) => values.find(isTruthy) ?? values.at(-1),
    not: ([value]) => !isTruthy(value),
    eq: ([value, ...others]) => others.includes(value),
    ne: comparison((left, right) => left !== right),
    lt: comparison((left, right) => left < right),
    le: comparison((left, right) => left <= right),
    gt: comparison((left, right) => left > right),
    ge: comparison((left, right) => left >= right),
    len: ([value]) => Object.keys(Object(value)).length,
    index: ([value, ...keys]) => keys.map(String).reduce(fieldOf, value),
    slice: ([value, from, to]) => (value as string).slice(from as number, to as number),
    print: (values) => values.map(formatValue).join(''),
    println: (values) => `${values.map(formatValue).join(' ')}\n`,
    printf: ([format, ...values]) => sprintf(formatValue(format), values),
    html: ofText((text) =>
      text.replaceAll(/[<>&"']/g, (one) => ENTITIES[one] ?? `&#${one.charCodeAt(0)};`),
    ),
    js: ofText((text) =>
      text
        .replaceAll(/["'\\]/g, '\\$&')
        .replaceAll(
          /[<>&=\p{Cc}]/gu,
          (one) => `\\u${one.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`,
        ),
    ),
    urlquery: ofText(escapeQuery),
    urlQueryEscape: ofText(escapeQuery),

    query: ([text], { query }) => query(formatValue(text)),
    first([samples]) {
      if (Array.isArray(samples) && samples.length > 0) return samples[0];
      throw new Error('first() called on a vector with no elements');
    },
    label: ([name, sample]) => fieldOf(fieldOf(sample, 'Labels'), formatValue(name)),
    value: ([sample]) => fieldOf(sample, 'Value'),
    sortByLabel([name, samples]) {
      const keyOf = (sample: TemplateSample) => sample.Labels[formatValue(name)] ?? '';
      return [...(samples as TemplateSample[])].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
    },

    humanize: ofNumber(humanize),
    humanize1024: ofNumber((value) => scaled(value, 1_024, BINARY_PREFIXES)),
    humanizeDuration: ofNumber(humanizeDuration),
    humanizePercentage: ofNumber((value) => `${formatGeneral(value * 100, 4)}%`),
    humanizeTimestamp: ofNumber((seconds) => formatValue(new Date(seconds * 1_000))),
    toTime: ofNumber((seconds) => new Date(seconds * 1_000)),
    toDuration: ofNumber((seconds) => humanizeDuration(seconds).replaceAll(' ', '')),
    now: (_, { nowMs }) => nowMs / 1_000,
    parseDuration: ofText((text) => toNumber(parsePromDuration(text) ?? text) / 1_000),

    title: ofText((text) => text.replaceAll(/(?<![\p{L}\d_])\p{L}/gu, (one) => one.toUpperCase())),
    toUpper: ofText((text) => text.toUpperCase()),
    toLower: ofText((text) => text.toLowerCase()),
    stripPort: ofText((text) => /^\[?((?<=\[).*(?=\])|[^:]*)\]?:\d*$/.exec(text)?.[1] ?? text),
    stripDomain: ofText((text) =>
      /^[\d.]+(?::\d+)?$|^\[/.test(text) ? text : text.replace(/\.[^:]*/, ''),
    ),
    match: ofText((pattern, text) => RE2JS.compile(pattern).matcher(text).find()),
    reReplaceAll: ofText(replaceAll),
    args: (values) => Object.fromEntries(values.map((value, at) => [`arg${at}`, value])),
    graphLink: ofText((query) => `/graph?g0.expr=${escapeQuery(query)}&g0.tab=0`),
    tableLink: ofText((query) => `/graph?g0.expr=${escapeQuery(query)}&g0.tab=1`),
    safeHtml: ([value]) => value,
    externalURL: (_, { externalUrl }) => externalUrl,
    pathPrefix: () => '',
  }),
);

export function isTruthy(value: unknown): boolean {
  return typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : Boolean(value);
}

/** A missing field is empty, like a missing label. */
export function fieldOf(value: unknown, name: string): unknown {
  return Object.hasOwn(Object(value), name) ? (value as Record<string, unknown>)[name] : '';
}

function toNumber(value: unknown): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'string' && value !== '' && !Number.isNaN(Number(value)))
    return Number(value);
  throw new Error(`expected a number, found "${formatValue(value)}"`);
}

function escapeQuery(text: string): string {
  return new URLSearchParams({ '': text }).toString().slice(1);
}

function replaceAll(pattern: string, replacement: string, text: string): string {
  const matcher = RE2JS.compile(pattern).matcher(text);
  let result = '';
  let end = 0;
  while (matcher.find()) {
    result += text.slice(end, matcher.start()) + expandGroups(replacement, matcher);
    end = matcher.end();
  }
  return result + text.slice(end);
}

function humanize(value: number): string {
  if (value === 0 || Math.abs(value) >= 1) return scaled(value, 1_000, LARGE_PREFIXES);
  let step = 0;
  let rest = value;
  for (; Math.abs(rest) < 1 && step < SMALL_PREFIXES.length - 1; step++) rest *= 1_000;
  return formatGeneral(rest, 4) + SMALL_PREFIXES[step];
}

function scaled(value: number, base: number, prefixes: readonly string[]): string {
  let step = 0;
  let rest = value;
  for (; Math.abs(rest) >= base && step < prefixes.length - 1; step++) rest /= base;
  return formatGeneral(rest, 4) + prefixes[step];
}

function humanizeDuration(seconds: number): string {
  const whole = Math.trunc(Math.abs(seconds));
  if (whole < 60) return `${humanize(seconds)}s`;
  const parts = [
    `${Math.trunc(whole / 86_400)}d`,
    `${Math.trunc(whole / 3_600) % 24}h`,
    `${Math.trunc(whole / 60) % 60}m`,
    `${whole % 60}s`,
  ];
  return (seconds < 0 ? '-' : '') + parts.join(' ').replace(/^(?:0[dh] )+/, '');
}
