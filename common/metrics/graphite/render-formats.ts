import { csvCell } from '@/common/base/csv';
import type { TimeSeries } from './time-series';

/** Graphite's JSON: `[{ target, tags, datapoints: [[value, seconds], …] }]`. */
export function toJson(list: readonly TimeSeries[], options: { readonly hasGaps: boolean }) {
  return list.map(({ name, tags, startSeconds, stepSeconds, values }) => {
    const points = values.map((value, index) => [value, startSeconds + index * stepSeconds]);
    const datapoints = options.hasGaps ? points : points.filter(([value]) => value !== null);
    return { target: name, tags, datapoints };
  });
}

/** One line per value, in UTC: `name,2026-12-24 18:30:00,1.5`. Gaps have no value. */
export function toCsv(list: readonly TimeSeries[]): string {
  const lines = list.flatMap(({ name, startSeconds, stepSeconds, values }) => {
    const quoted = csvCell(name);
    return values.map((value, index) => {
      const time = new Date((startSeconds + index * stepSeconds) * 1_000).toISOString();
      return `${quoted},${time.slice(0, 10)} ${time.slice(11, 19)},${value ?? ''}\r\n`;
    });
  });
  return lines.join('');
}
