import { AppError } from '@/common/base/errors';
import type { SeriesDescription } from '@/common/base/metric';
import { asSegment, segmentsOfPath } from '@/common/metrics/graphite/metric-name';
import { parsePattern } from '@/common/metrics/graphite/metric-pattern';
import { type FoundMetric, MetricTree } from '@/common/metrics/graphite/metric-tree';
import type { StoredSeries } from './series-registry';

const NAMES_MAX = 10_000;

export interface NamedSeries extends StoredSeries {
  /** `<node>.<path>`, here and on the server. */
  readonly name: string;
}

/**
 * All metrics of this node, by name.
 * @param node its display name
 */
export function localNames(node: string, stored: readonly StoredSeries[]): NamedSeries[] {
  const named = new Map<string, NamedSeries>();
  for (const one of stored) {
    const words = [asSegment(node), ...wordsOf(one.series)].join('.');
    // Resolves name collisions as the metric tree does.
    const name = named.has(words) ? `${words}_${one.id}` : words;
    named.set(name, { ...one, name });
  }
  return [...named.values()].sort(byName);
}

/**
 * The metrics and branches that match a pattern, by name.
 * @throws {AppError} INVALID for too many matches
 */
export function findLocal(
  node: string,
  stored: readonly StoredSeries[],
  pattern: string,
): FoundMetric[] {
  const [first, ...rest] = parsePattern(pattern);
  const name = asSegment(node);
  if (first?.test(name) !== true) return [];
  if (rest.length === 0) return [{ name }];
  const tree = new MetricTree();
  for (const { id, series } of stored) {
    const { kind, unit } = series;
    tree.add(wordsOf(series), { seriesId: id, isCounter: kind === 'counter', unit });
  }
  const found = [...tree.find(rest, name)];
  if (found.length <= NAMES_MAX) return found.sort(byName);
  throw new AppError('INVALID', `${pattern} matches more than ${NAMES_MAX} metrics.`);
}

function wordsOf({ path, labels }: SeriesDescription): string[] {
  return segmentsOfPath(path, labels);
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : Number(a.name > b.name);
}
