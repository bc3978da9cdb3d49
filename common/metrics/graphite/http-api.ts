import { AppError } from '@/common/base/errors';
import type { QueryRange } from './define-function';
import { findResponse } from './find-response';
import { describeFunctions } from './function-table';
import type { FoundMetric } from './metric-tree';
import { fitted } from './render';
import { toCsv, toJson } from './render-formats';
import { toSvg } from './render-svg';
import { readFrom, readRenderRequest } from './request';
import type { TaggedMetrics } from './tagged-metrics';
import type { TimeSeries } from './time-series';

/** Maximum values per response. A chart needs a few thousand per line. */
const VALUES_MAX = 1_000_000;

/** Number of tags or tag values that Grafana's editor lists at once. */
const TAGS_USUAL = 100;

/** Data source for the Graphite API. */
export interface GraphiteSource {
  /**
   * Matching branches and metrics with samples since `sinceMs`, sorted by name.
   * @throws {AppError} INVALID
   */
  find(pattern: string, sinceMs: number): Promise<readonly FoundMetric[]>;
  /** The series of all targets, in their order. @throws {AppError} INVALID */
  render(targets: readonly string[], range: QueryRange): Promise<readonly TimeSeries[]>;
  /** Tags of metrics with samples since `sinceMs`. */
  tags(sinceMs: number): TaggedMetrics;
}

export type GraphiteResponse =
  | { readonly is: 'json'; readonly value: string | object }
  | { readonly is: 'csv' | 'svg'; readonly text: string };

/** Content types of the non-JSON formats. */
export const GRAPHITE_TYPES = { csv: 'text/csv; charset=utf-8', svg: 'image/svg+xml' } as const;

type Handler = (
  source: GraphiteSource,
  given: URLSearchParams,
  nowMs: number,
) => Promise<GraphiteResponse> | GraphiteResponse;

/**
 * Serves the Graphite endpoints that Grafana uses.
 * @param path such as `render` or `metrics/find`
 * @throws {AppError} NOT_FOUND for an unknown path; INVALID for unsupported input
 */
export async function handleGraphiteRequest(
  source: GraphiteSource,
  path: string,
  given: URLSearchParams,
  nowMs: number,
): Promise<GraphiteResponse> {
  const [, tag] = /^tags\/([^/]+)$/.exec(path) ?? [];
  const answer = HANDLERS.get(path) ?? (tag === undefined ? undefined : valuesOf(tag));
  if (answer !== undefined) return answer(source, given, nowMs);
  throw new AppError(
    'NOT_FOUND',
    `Unknown endpoint ${path}; available: ${[...HANDLERS.keys()].join(', ')}.`,
  );
}

const render: Handler = async (source, given, nowMs) => {
  const { targets, range, format, picture, points, hasGaps } = readRenderRequest(given, nowMs);
  const found = await source.render(targets, range);
  const shown = points === undefined ? found : fitted(found, points);
  const values = shown.reduce((total, series) => total + series.values.length, 0);
  if (values > VALUES_MAX) {
    throw new AppError('INVALID', `Too many values (${values}): limit them with maxDataPoints.`);
  }
  if (format === 'json') return json(toJson(shown, { hasGaps }));
  return format === 'svg'
    ? { is: 'svg', text: toSvg(shown, picture) }
    : { is: 'csv', text: toCsv(shown) };
};

const expand: Handler = async (source, given, nowMs) => {
  const isLeavesOnly = given.get('leavesOnly') === '1';
  const results = new Set<string>();
  for (const query of given.getAll('query')) {
    for (const metric of await source.find(query, sinceOf(given, nowMs))) {
      if (metric.source !== undefined || !isLeavesOnly) results.add(metric.name);
    }
  }
  return json({ results: [...results].sort() });
};

function byTags(ask: (tags: TaggedMetrics, given: URLSearchParams) => Promise<object>): Handler {
  return async (source, given, nowMs) => json(await ask(source.tags(sinceOf(given, nowMs)), given));
}

const HANDLERS: ReadonlyMap<string, Handler> = new Map<string, Handler>([
  ['render', render],
  [
    'metrics/find',
    async (source, given, nowMs) =>
      json(await findResponse((query) => source.find(query, sinceOf(given, nowMs)), given)),
  ],
  ['metrics/expand', expand],
  ['functions', () => json(describeFunctions())],
  ['version', () => json('1.1.8')],
  ['tags', byTags(async (tags) => (await tags.tags([])).map((tag) => ({ tag })))],
  ['tags/findSeries', byTags((tags, given) => tags.series(given.getAll('expr')))],
  [
    'tags/autoComplete/tags',
    byTags(async (tags, given) => {
      const found = await tags.tags(given.getAll('expr'), given.get('tagPrefix') ?? '');
      return found.slice(0, limitOf(given));
    }),
  ],
  [
    'tags/autoComplete/values',
    byTags(async (tags, given) => {
      const tag = given.get('tag') ?? '';
      if (tag === '') throw new AppError('INVALID', 'Expected a tag, such as tag=node.');
      const prefix = given.get('valuePrefix') ?? '';
      const found = await tags.values(tag, given.getAll('expr'), prefix);
      return found.slice(0, limitOf(given));
    }),
  ],
]);

/** `tags/node` */
function valuesOf(written: string): Handler {
  return byTags(async (tags) => {
    const tag = decodeURIComponent(written);
    return { tag, values: (await tags.values(tag, [])).map((value) => ({ value })) };
  });
}

/** Only metrics active since `from` are listed. Default: the last day. */
function sinceOf(given: URLSearchParams, nowMs: number): number {
  return readFrom(given, Math.floor(nowMs / 1_000)) * 1_000;
}

function limitOf(given: URLSearchParams): number {
  const limit = Number(given.get('limit') || TAGS_USUAL);
  if (Number.isSafeInteger(limit) && limit > 0) return limit;
  throw new AppError('INVALID', 'Expected limit to be an integer above 0.');
}

function json(value: string | object): GraphiteResponse {
  return { is: 'json', value };
}
