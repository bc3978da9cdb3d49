import { AppError } from '@/common/base/errors';
import type { QueryRange } from './define-function';
import { parseTime, TIME_FORM } from './parse-time';
import type { Picture } from './render-svg';

const TARGETS_MAX = 100;

export interface RenderRequest {
  readonly targets: readonly string[];
  readonly range: QueryRange;
  readonly format: 'json' | 'csv' | 'svg';
  /** Image options. */
  readonly picture: Picture;
  /** Maximum values per series; undefined for no limit. */
  readonly points: number | undefined;
  readonly hasGaps: boolean;
}

/**
 * Unsupported Graphite parameters that would change the data. The others only affect image style.
 */
const UNSUPPORTED = /^(?:template\[|target\[|jsonp$|rawData$|pickle$|now$|graphType$)/;

/** Parameters accepted only with values that match the built-in behaviour. */
const FIXED = new Map([
  ['tz', 'UTC'],
  ['xFilesFactor', '0'],
]);

/**
 * Parses Graphite's `/render` parameters.
 * @throws {AppError} INVALID for unsupported ones that would change the response
 */
export function readRenderRequest(given: URLSearchParams, nowMs: number): RenderRequest {
  const targets = given.getAll('target').filter((target) => target.trim() !== '');
  if (targets.length === 0) throw invalid('Expected a target, such as target=web.cpu.usage');
  if (targets.length > TARGETS_MAX) throw invalid(`Expected at most ${TARGETS_MAX} targets`);
  for (const [name, value] of given) {
    if (!UNSUPPORTED.test(name) && (FIXED.get(name) ?? value) === value) continue;
    throw invalid(`The parameter ${name}=${value.slice(0, 64)} is not supported`);
  }
  const format = readFormat(given.get('format'));
  const [width, height] = [readSize(given, 'width', 330), readSize(given, 'height', 250)];
  return {
    targets,
    range: readRange(given, Math.floor(nowMs / 1_000)),
    format,
    picture: { width, height, title: (given.get('title') ?? '').slice(0, TITLE_LENGTH_MAX) },
    // An image needs at most one value per pixel.
    points: readPoints(given.get('maxDataPoints')) ?? (format === 'svg' ? width : undefined),
    hasGaps: !given.has('noNullPoints'),
  };
}

function readFormat(found: string | null): RenderRequest['format'] {
  if (found === 'json' || found === 'csv' || found === 'svg') return found;
  throw invalid(
    `Expected format=json, format=csv or format=svg, found ${found ?? 'none, which means png'}`,
  );
}

/** Defaults to the last day. Accepts the bounds in either order. */
function readRange(given: URLSearchParams, nowSeconds: number): QueryRange {
  const from = readFrom(given, nowSeconds);
  const until = readTime(given, 'until', { usual: 'now', nowSeconds });
  if (from === until) throw invalid('Expected from and until to be different times');
  return { fromSeconds: Math.min(from, until), untilSeconds: Math.max(from, until) };
}

/** @returns seconds since the epoch. @throws {AppError} INVALID */
export function readFrom(given: URLSearchParams, nowSeconds: number): number {
  return readTime(given, 'from', { usual: '-1d', nowSeconds });
}

function readTime(
  given: URLSearchParams,
  name: string,
  { usual, nowSeconds }: { readonly usual: string; readonly nowSeconds: number },
): number {
  const time = parseTime(given.get(name) || usual, nowSeconds);
  if (time === undefined) throw invalid(`Expected ${name} to be ${TIME_FORM}`);
  return time;
}

const SIZE_MIN = 100;
const SIZE_MAX = 4_000;
const TITLE_LENGTH_MAX = 200;

/** The size in pixels, validated only for image formats. */
function readSize(given: URLSearchParams, name: string, usual: number): number {
  const size = Number(given.get(name) || usual);
  if (given.get('format') !== 'svg') return usual;
  if (Number.isSafeInteger(size) && size >= SIZE_MIN && size <= SIZE_MAX) return size;
  throw invalid(`Expected ${name} to be an integer from ${SIZE_MIN} to ${SIZE_MAX}`);
}

function readPoints(text: string | null): number | undefined {
  if (text === null || text === '') return undefined;
  const points = Number(text);
  if (Number.isSafeInteger(points) && points > 0) return points;
  throw invalid('Expected maxDataPoints to be an integer above 0');
}

function invalid(sentence: string): AppError {
  return new AppError('INVALID', `${sentence}.`);
}
