import type { SeriesDescription } from '@/common/base/metric';
import { describeSeries } from '@/common/metrics/promql/describe-series';

/** A series and its source, which is the first name component, as for nodes. */
export interface NamedSeries {
  readonly source: string;
  readonly series: SeriesDescription;
}

/** The source of single-component and tagged metrics. */
export const NAMELESS = 'lines';

const WORD_LENGTH_MAX = 64;
const NAME_LENGTH_MAX = 300;

/** Whitespace, delimiters and empty components, which no pattern could match. */
const FOREIGN = /[\s\p{C}{}"'()*?[\],]|^\.|\.\.|\.$/u;

/**
 * Parses `web1.cpu.user` as `cpu.user` of source `web1`, preserving its Graphite name. Tagged names
 * such as `disk.used;mount=/var` follow Prometheus naming.
 * @returns `undefined` for an invalid name
 */
export function readLineName(name: string): NamedSeries | undefined {
  const [path = '', ...tags] = name.split(';');
  if (path === '' || path.length > NAME_LENGTH_MAX || FOREIGN.test(path)) return undefined;
  if (tags.length > 0) return tagged(path, tags);
  const dot = path.indexOf('.');
  const source = dot === -1 ? NAMELESS : path.slice(0, dot);
  if (source.length > WORD_LENGTH_MAX) return undefined;
  const metric = path.slice(dot + 1);
  const series = {
    metric,
    labels: {},
    path: metric,
    unit: 'count',
    kind: 'gauge',
    help: '',
  } as const;
  return { source, series };
}

function tagged(path: string, tags: readonly string[]): NamedSeries | undefined {
  const labels = tags.map((tag): [string, string] => {
    const at = tag.indexOf('=');
    return [tag.slice(0, at), tag.slice(at + 1)];
  });
  const isWrong = ([tag, value]: readonly [string, string]) =>
    !/^[\w.:-]+$/.test(tag) || /\p{C}/u.test(value);
  if (labels.some(isWrong) || new Set(labels.map(([tag]) => tag)).size < labels.length) {
    return undefined;
  }
  const series = describeSeries({ name: path, labels });
  return series && { source: NAMELESS, series };
}
