import { type Expression, parseTarget } from './parse-target';
import { QueryError } from './query-error';
import type { TimeSeries } from './time-series';

/** `;mount=/var` */
const TAG = /;[^;,()=]+=[^;,()]*/g;

/**
 * Joins the selected name segments or tag values with dots. A call uses its first metric: segment 1
 * of `scale(web.cpu,10)` is `cpu`.
 */
export function nameSegmentsOf(series: TimeSeries, places: readonly (number | string)[]): string {
  const path = (metricIn(series.name).split(';', 1)[0] ?? '').split('.');
  return places
    .map((place) => {
      const word = typeof place === 'number' ? path.at(place) : undefined;
      return word ?? series.tags[String(place)] ?? '';
    })
    .join('.');
}

function metricIn(name: string): string {
  if (!name.endsWith(')')) return name;
  try {
    return firstPattern(parseTarget(name.replaceAll(TAG, ''))) ?? name;
  } catch (error) {
    // An alias such as `cpu (%)` is not a valid target.
    if (error instanceof QueryError) return name;
    throw error;
  }
}

function firstPattern(expression: Expression): string | undefined {
  if (expression.kind === 'pattern') return expression.pattern;
  const first = expression.kind === 'call' ? expression.arguments[0] : undefined;
  return first === undefined ? undefined : firstPattern(first.value);
}
