import { createSerializer, parseAsArrayOf, parseAsString, parseAsStringLiteral } from 'nuqs/server';
import type { BacktestRequest } from '@/common/alerting/alert-query';
import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import type { ReportedParameter } from '@/common/base/pack-descriptor';
import { parameterMismatch } from '@/common/base/parameter';
import type { CheckDetail } from '@/common/monitoring/check-view';

/** URL parameters: `?days=14&with=memory_warning=95,for=5m` */
export const backtestParams = {
  days: parseAsStringLiteral(['1', '7', '14', '30']).withDefault('7'),
  with: parseAsArrayOf(parseAsString).withDefault([]),
};

/** Must match the pack page's URL parameters. */
const keepParams = { set: parseAsArrayOf(parseAsString) };

/** Key for the minimum problem duration. No check parameter has this name. */
export const FOR = 'for';

/** Values as typed, by name. Empty means the current value. */
export type BacktestValues = Readonly<Record<string, string>>;

export interface ReadValues {
  readonly request: Pick<BacktestRequest, 'parameters' | 'forMs'>;
  /** Validation errors by value name. */
  readonly errors: BacktestValues;
}

/** Each parameter with its most common value, except secrets and lists. */
export function backtestParameters({ parameters }: CheckDetail): readonly ReportedParameter[] {
  const byName = new Map<string, ReportedParameter>();
  for (const { parameter } of parameters) {
    const isOffered = !parameter.isSecret && !['strings', 'mapping'].includes(parameter.type);
    if (isOffered && !byName.has(parameter.name)) byName.set(parameter.name, parameter);
  }
  return [...byName.values()];
}

export function valuesFrom(words: readonly string[]): BacktestValues {
  const pairs = words.map((word) => {
    const at = word.indexOf('=');
    return [word.slice(0, at), word.slice(at + 1)] as const;
  });
  return Object.fromEntries(pairs.filter(([name]) => name !== ''));
}

export function textFrom(values: BacktestValues): string[] {
  return Object.entries(values).flatMap(([name, value]) => {
    return value.trim() === '' ? [] : [`${name}=${value.trim()}`];
  });
}

/** Link for applying the trial values to all nodes; undefined if none is a parameter. */
export function applyValuesPath(pack: string, tried: BacktestValues): string | undefined {
  const words = textFrom({ ...tried, [FOR]: '' });
  const path = `/packs/${encodeURIComponent(pack)}`;
  return words.length === 0 ? undefined : createSerializer(keepParams)(path, { set: words });
}

export function readValues(
  values: BacktestValues,
  offered: readonly ReportedParameter[],
): ReadValues {
  const parameters: Record<string, string | number | boolean> = {};
  const errors: Record<string, string> = {};
  for (const { name, type } of offered) {
    const text = values[name]?.trim() ?? '';
    if (text === '') continue;
    const value = readValue(text, type);
    const expected = parameterMismatch({ type }, value);
    if (expected === undefined) parameters[name] = value;
    else errors[name] = `Expected ${expected}.`;
  }
  const wait = values[FOR]?.trim() ?? '';
  if (wait === '') return { request: { parameters }, errors };
  const forMs = parseDuration(wait === '0' ? '0s' : wait);
  if (forMs !== undefined) return { request: { parameters, forMs }, errors };
  return { request: { parameters }, errors: { ...errors, [FOR]: `Expected ${DURATION_FORM}.` } };
}

function readValue(text: string, type: ReportedParameter['type']): string | number | boolean {
  if (type === 'int' || type === 'float') return Number(text.replace(',', '.'));
  return type === 'bool' && /^(true|false)$/.test(text) ? text === 'true' : text;
}
