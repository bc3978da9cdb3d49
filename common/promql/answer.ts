import { AppError } from '../errors';
import { parsePromDuration } from './durations';
import type { Steps } from './evaluate-query';
import { matrixText, numberText } from './matrix-text';
import type { PrometheusSource } from './query-source';
import type { Labels, Outcome } from './vector';

/** As Prometheus has it: more than any chart has pixels. */
const STEPS_MAX = 11_000;

/** Values that one answer writes. */
const VALUES_MAX = 1_000_000;

type Answer = (
  source: PrometheusSource,
  given: URLSearchParams,
  nowMs: number,
  label: string,
) => Promise<unknown | AnswerText>;

/**
 * What Prometheus answers to Grafana, as JSON.
 * @param path such as `query` or `label/node/values`
 * @throws {AppError} NOT_FOUND for another path; INVALID for what is not supported
 */
export async function answerPrometheus(
  source: PrometheusSource,
  path: string,
  given: URLSearchParams,
  nowMs: number,
): Promise<string> {
  const [, label] = /^label\/([^/]+)\/values$/.exec(path) ?? [];
  const answer = ANSWERS.get(label === undefined ? path : 'label/<name>/values');
  if (answer !== undefined) {
    const data = await answer(source, given, nowMs, decodeURIComponent(label ?? ''));
    const text = data instanceof AnswerText ? data.text : JSON.stringify(data);
    return `{"status":"success","data":${text}}`;
  }
  throw new AppError(
    'NOT_FOUND',
    `There is no ${path}; there are ${[...ANSWERS.keys()].join(', ')}.`,
  );
}

const DAY_MS = 86_400_000;

/** What was over by its start is not listed; that is a day ago unless it says otherwise. */
const selectionOf = (given: URLSearchParams, nowMs: number) => {
  return { selectors: given.getAll('match[]'), sinceMs: timeOf(given, 'start', nowMs - DAY_MS) };
};
const sorted = (texts: Iterable<string>) => [...new Set(texts)].sort();

const ANSWERS: ReadonlyMap<string, Answer> = new Map<string, Answer>([
  [
    'query',
    async (source, given, nowMs) => {
      const startMs = timeOf(given, 'time', nowMs);
      const steps = { startMs, stepMs: 1, count: 1 };
      return instantOf(await source.query(given.get('query') ?? '', steps), startMs);
    },
  ],
  [
    'query_range',
    async (source, given) => {
      const steps = stepsOf(given);
      return rangeOf(await source.query(given.get('query') ?? '', steps), steps);
    },
  ],
  ['series', (source, given, nowMs) => source.series(selectionOf(given, nowMs))],
  [
    'labels',
    async (source, given, nowMs) => sorted(await source.labels(selectionOf(given, nowMs))),
  ],
  [
    'label/<name>/values',
    async (source, given, nowMs, label) =>
      sorted(await source.values(label, selectionOf(given, nowMs))),
  ],
  ['metadata', (source) => source.describe()],
  ['status/buildinfo', async () => ({ version: '2.42.0', revision: '', goVersion: '' })],
]);

/** @returns milliseconds since the epoch */
function timeOf(given: URLSearchParams, name: string, fallbackMs?: number): number {
  const text = given.get(name) ?? '';
  if (text === '' && fallbackMs !== undefined) return fallbackMs;
  const isDate = /^\d{4}-\d\d-\d\dT/.test(text);
  const timeMs = isDate ? Date.parse(text) : Math.round(Number(text || 'none') * 1_000);
  if (Number.isSafeInteger(timeMs) && timeMs >= 0) return timeMs;
  throw new AppError(
    'INVALID',
    `Expected ${name} in seconds since 1970, or as 2026-12-24T18:30:00Z.`,
  );
}

function stepsOf(given: URLSearchParams): Steps {
  const [startMs, endMs] = [timeOf(given, 'start'), timeOf(given, 'end')];
  const stepMs = parsePromDuration(given.get('step') ?? '') ?? 0;
  if (stepMs < 1) throw new AppError('INVALID', 'Expected a step such as 15 or 1m.');
  if (endMs < startMs) throw new AppError('INVALID', 'Expected the end after the start.');
  const count = Math.floor((endMs - startMs) / stepMs) + 1;
  if (count <= STEPS_MAX) return { startMs, stepMs, count };
  throw new AppError(
    'INVALID',
    `These are ${count} steps, more than ${STEPS_MAX}: widen the step.`,
  );
}

interface Metric {
  readonly metric: Labels;
}

function instantOf(outcome: Outcome, atMs: number) {
  if (outcome.kind === 'scalar') {
    return { resultType: 'scalar', result: pointOf(atMs, outcome.values[0] as number) };
  }
  const result: (Metric & { value: unknown })[] = [];
  for (const { labels, values } of outcome.series) {
    if (values[0] !== undefined) result.push({ metric: labels, value: pointOf(atMs, values[0]) });
  }
  return { resultType: 'vector', result };
}

function rangeOf(outcome: Outcome, { startMs, stepMs, count }: Steps) {
  const series =
    outcome.kind === 'scalar' ? [{ labels: {}, values: outcome.values }] : outcome.series;
  if (series.length * count > VALUES_MAX) {
    throw new AppError('INVALID', 'These are too many values: widen the step or aggregate.');
  }
  return new AnswerText(matrixText(series, { startMs, stepMs, count }));
}

/** JSON that is written already. */
class AnswerText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

function pointOf(atMs: number, value: number): [seconds: number, value: string] {
  return [atMs / 1_000, numberText(value)];
}
