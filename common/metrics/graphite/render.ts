import { AppError } from '@/common/base/errors';
import { aggregate } from './aggregations';
import { coarser } from './align';
import type { QueryRange } from './define-function';
import { Evaluation, type Fetch } from './evaluate';
import { parseTarget } from './parse-target';
import { QueryError } from './query-error';
import { endOf, type TimeSeries } from './time-series';

/**
 * The series of all targets, in order.
 * @throws {AppError} INVALID for unsupported input, with the target and position
 */
export async function renderTargets(
  targets: readonly string[],
  range: QueryRange,
  fetch: Fetch,
): Promise<TimeSeries[]> {
  const evaluation = new Evaluation(fetch);
  const found: TimeSeries[] = [];
  for (const [index, target] of targets.entries()) {
    try {
      found.push(...(await evaluation.evaluate(parseTarget(target), range)));
    } catch (error) {
      if (!(error instanceof QueryError)) throw error;
      const place = error.at === undefined ? '' : `, character ${error.at + 1}`;
      throw new AppError('INVALID', `Target ${index + 1}${place}: ${error.message}.`);
    }
  }
  return found;
}

/**
 * Downsamples each series to at most `points` values. Buckets align to multiples of their width, so
 * a chart keeps its shape on refresh.
 */
export function fitted(list: readonly TimeSeries[], points: number): TimeSeries[] {
  const start = Math.min(...list.map(({ startSeconds }) => startSeconds));
  const seconds = Math.max(...list.map(endOf)) - start;
  return list.map((series) => {
    const { stepSeconds, values, consolidateBy } = series;
    if (points === 1) return { ...series, values: [aggregate(consolidateBy, values)] };
    return coarser(series, Math.ceil(seconds / stepSeconds / points) * stepSeconds);
  });
}
