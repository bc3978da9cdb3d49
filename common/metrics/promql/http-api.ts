import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { requireTime } from '@/common/base/read-time';
import { parsePromDuration } from './durations';
import type { InstantOutcome, Steps } from './evaluate-query';
import { matrixText, numberText } from './matrix-text';
import type { PrometheusSource } from './query-source';
import type { Outcome } from './vector';

/** Prometheus' limit, which exceeds any chart's width in pixels. */
const STEPS_MAX = 11_000;

/** Maximum values per response. */
const VALUES_MAX = 1_000_000;

type Handler = (
  source: PrometheusSource,
  given: URLSearchParams,
  nowMs: number,
  label: string,
) => Promise<Data>;

/** The `data` of a response. */
interface Data {
  readonly json: string;
  readonly isTruncated?: boolean;
}

/**
 * Serves the query endpoints of Prometheus' HTTP API. Returns the JSON body.
 * @param path such as `query` or `label/node/values`
 * @throws {AppError} NOT_FOUND for another path; INVALID for what is not supported
 */
export async function handlePrometheusRequest(
  source: PrometheusSource & { readonly warnings?: ReadonlySet<string> },
  path: string,
  given: URLSearchParams,
  nowMs: number,
): Promise<string> {
  const [, label] = /^label\/([^/]+)\/values$/.exec(path) ?? [];
  const answer = HANDLERS.get(label === undefined ? path : 'label/<name>/values');
  if (answer !== undefined) {
    const { json, isTruncated } = await answer(
      source,
      given,
      nowMs,
      decodeURIComponent(label ?? ''),
    );
    const warnings = new Set(source.warnings);
    if (isTruncated) warnings.add('results truncated due to limit');
    const rest = warnings.size === 0 ? '' : `,"warnings":${JSON.stringify([...warnings])}`;
    return `{"status":"success","data":${json}${rest}}`;
  }
  throw new AppError(
    'NOT_FOUND',
    `Unknown endpoint ${path}; available: ${[...HANDLERS.keys()].join(', ')}.`,
  );
}

/** Lists only series active since the start time. Default: one day ago. */
const selectionOf = (given: URLSearchParams, nowMs: number) => {
  return { selectors: given.getAll('match[]'), sinceMs: timeOf(given, 'start', nowMs - DAY_MS) };
};
const sorted = (texts: Iterable<string>) => [...new Set(texts)].sort();

const HANDLERS: ReadonlyMap<string, Handler> = new Map<string, Handler>([
  [
    'query',
    async (source, given, nowMs) => {
      const timeMs = timeOf(given, 'time', nowMs);
      return instantOf(await source.instant(given.get('query') ?? '', timeMs), timeMs, given);
    },
  ],
  [
    'query_range',
    async (source, given) => {
      const steps = stepsBetween(
        timeOf(given, 'start'),
        timeOf(given, 'end'),
        given.get('step') ?? '',
      );
      return rangeOf(await source.query(given.get('query') ?? '', steps), steps, given);
    },
  ],
  [
    'series',
    async (source, given, nowMs) => listOf(await source.series(selectionOf(given, nowMs)), given),
  ],
  [
    'labels',
    async (source, given, nowMs) =>
      listOf(sorted(await source.labels(selectionOf(given, nowMs))), given),
  ],
  [
    'label/<name>/values',
    async (source, given, nowMs, label) =>
      listOf(sorted(await source.values(label, selectionOf(given, nowMs))), given),
  ],
  [
    'metadata',
    async (source, given) => {
      const metric = given.get('metric') ?? '';
      const all = Object.entries(await source.describe());
      const { kept } = limited(
        all.filter(([name]) => metric === '' || name === metric),
        given,
      );
      return { json: JSON.stringify(Object.fromEntries(kept)) };
    },
  ],
  // Exemplars are not stored. Grafana asks for them with every panel that enables them.
  ['query_exemplars', async () => ({ json: '[]' })],
  ['status/buildinfo', async () => ({ json: '{"version":"2.42.0","revision":"","goVersion":""}' })],
]);

/** Applies the `limit` parameter, where 0 means none. */
function limited<Item>(items: readonly Item[], given: URLSearchParams) {
  const text = given.get('limit') || '0';
  if (!/^\d+$/.test(text))
    throw new AppError('INVALID', 'Expected limit to be a whole number, or 0 for no limit.');
  const kept = items.slice(0, Number(text) || items.length);
  return { kept, isTruncated: kept.length < items.length };
}

function listOf(items: readonly unknown[], given: URLSearchParams): Data {
  const { kept, isTruncated } = limited(items, given);
  return { json: JSON.stringify(kept), isTruncated };
}

/** @returns milliseconds since the epoch */
function timeOf(given: URLSearchParams, name: string, fallbackMs?: number): number {
  const text = given.get(name) ?? '';
  if (text === '' && fallbackMs !== undefined) return fallbackMs;
  const isDate = /^\d{4}-\d\d-\d\dT/.test(text);
  const timeMs = isDate
    ? requireTime(name, text, 'UTC')
    : Math.round(Number(text || 'none') * 1_000);
  if (Number.isSafeInteger(timeMs) && timeMs >= 0) return timeMs;
  throw new AppError('INVALID', `Expected ${name} in Unix seconds, or as 2026-12-24T18:30:00Z.`);
}

/** @throws {AppError} INVALID for a bad step, or too many */
export function stepsBetween(startMs: number, endMs: number, step: string): Steps {
  const stepMs = parsePromDuration(step) ?? 0;
  if (stepMs < 1) throw new AppError('INVALID', 'Expected a step such as 15 or 1m.');
  if (endMs < startMs) throw new AppError('INVALID', 'Expected the end after the start.');
  const count = Math.floor((endMs - startMs) / stepMs) + 1;
  if (count - 1 <= STEPS_MAX) return { startMs, stepMs, count };
  throw new AppError(
    'INVALID',
    `The query has ${count - 1} steps, exceeding the limit of ${STEPS_MAX}: increase the step.`,
  );
}

function instantOf(outcome: InstantOutcome, atMs: number, given: URLSearchParams): Data {
  const data = (result: unknown) => JSON.stringify({ resultType: outcome.kind, result });
  if (outcome.kind === 'string') return { json: data([atMs / 1_000, outcome.value]) };
  if (outcome.kind === 'scalar') return { json: data(pointOf(atMs, outcome.values[0] as number)) };
  if (outcome.kind === 'vector') {
    const { kept, isTruncated } = limited(outcome.series, given);
    const result = kept.map(({ labels, values }) => ({
      metric: labels,
      value: pointOf(atMs, values[0] as number),
    }));
    return { json: data(result), isTruncated };
  }
  const { kept, isTruncated } = limited(outcome.series, given);
  assertValueCount(kept.reduce((sum, { samples }) => sum + samples.times.length, 0));
  const result = kept.map(({ labels, samples: { times, values } }) => ({
    metric: labels,
    values: Array.from(times, (timeMs, index) => pointOf(timeMs, values[index] as number)),
  }));
  return { json: data(result), isTruncated };
}

function rangeOf(outcome: Outcome, steps: Steps, given: URLSearchParams): Data {
  const all = outcome.kind === 'scalar' ? [{ labels: {}, values: outcome.values }] : outcome.series;
  const { kept, isTruncated } = limited(all, given);
  assertValueCount(kept.length * steps.count);
  return { json: matrixText(kept, steps), isTruncated };
}

export function assertValueCount(count: number): void {
  if (count > VALUES_MAX)
    throw new AppError('INVALID', 'Too many values: increase the step or aggregate.');
}

function pointOf(atMs: number, value: number): [seconds: number, value: string] {
  return [atMs / 1_000, numberText(value)];
}
