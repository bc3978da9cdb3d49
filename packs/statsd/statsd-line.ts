import { type ReceivedName, readName } from '@/agent/collectors/listener/received-name';
import type { Refusal } from '@/agent/collectors/listener/refusal';

/** Counter, gauge, timer, set, histogram and distribution, as the protocol writes them. */
export type StatsdType = 'c' | 'g' | 'ms' | 's' | 'h' | 'd';

export interface StatsdLine {
  readonly name: ReceivedName;
  readonly type: StatsdType;
  /** Unparsed, because a gauge distinguishes `+4` from `4` and set members are text. */
  readonly values: readonly string[];
  /** The sample rate, from 0.000001 to 1. */
  readonly rate: number;
}

const TYPES: ReadonlySet<string> = new Set(['c', 'g', 'ms', 's', 'h', 'd'] satisfies StatsdType[]);
/** Sums of larger values could overflow. */
const SIZE_MAX = 1e24;
const RATE_MIN = 1e-6;
const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;

/**
 * Parses the statsd and DogStatsD format `name:value|type|@rate|#tag:value,tag`, with one or more
 * values. Ignores DogStatsD fields unrelated to the value. Tags may also be part of the name:
 * `name;tag=value` (Graphite) or `name,tag=value` (Telegraf).
 */
export function readStatsdLine(line: string): StatsdLine | Refusal {
  if (line.startsWith('_e{') || line.startsWith('_sc|')) return 'not_supported';
  const [head = '', type = '', ...fields] = line.split('|');
  const colon = head.indexOf(':');
  if (colon === -1 || type === '') return 'malformed';
  if (!isType(type)) return 'not_supported';
  const valueText = head.slice(colon + 1);
  const values = type === 's' ? [valueText] : valueText.split(':');
  if (!values.every((value) => isValue(type, value))) return 'malformed';
  const rate = rateOf(fields);
  if (rate === undefined) return 'malformed';
  const [name = '', ...inName] = head.slice(0, colon).split(/;|,(?=[^,;=]+=)/);
  const read = readName(name, [...inName.map(graphiteTag), ...tagsOf(fields)]);
  return typeof read === 'string' ? read : { name: read, type, values, rate };
}

/** Splits `t:5|ms:7|ms` into one line per measurement. Colons in DogStatsD fields do not split. */
export function splitMeasurements(line: string): string[] {
  const name = line.slice(0, line.indexOf(':') + 1);
  const rest = line.slice(name.length);
  if (!/^[^|]+\|[a-z]+(?:\|@[^|:]+)?:/.test(rest) || rest.includes('|#')) return [line];
  return rest.split(':').map((measurement) => name + measurement);
}

function isType(text: string): text is StatsdType {
  return TYPES.has(text);
}

function isValue(type: StatsdType, value: string): boolean {
  if (type === 's') return value !== '';
  const number = NUMBER.test(value) ? Number(value) : Number.NaN;
  return type === 'ms' ? number >= 0 && number <= SIZE_MAX : Math.abs(number) <= SIZE_MAX;
}

/** Returns 1 if the rate is absent, or `undefined` if it is invalid. */
function rateOf(fields: readonly string[]): number | undefined {
  const field = fields.find((each) => each.startsWith('@'));
  if (field === undefined) return 1;
  const rate = NUMBER.test(field.slice(1)) ? Number(field.slice(1)) : 0;
  return rate >= RATE_MIN && rate <= 1 ? rate : undefined;
}

function tagsOf(fields: readonly string[]) {
  const field = fields.find((each) => each.startsWith('#')) ?? '#';
  const tags = field.slice(1).split(',');
  return tags.filter((tag) => tag !== '').map((tag) => pair(tag, ':'));
}

function graphiteTag(text: string) {
  return pair(text, '=');
}

function pair(text: string, between: string): readonly [name: string, value: string] {
  const at = text.indexOf(between);
  return at === -1 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}
