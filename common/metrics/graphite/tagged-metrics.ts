import { AppError } from '@/common/base/errors';
import type { LabelledSeries, SeriesIndex } from '../promql/query-source';
import type { Labels } from '../promql/vector';
import type { SampledMetric } from './fetch-metrics';
import { QueryError } from './query-error';
import { readTagExpressions, readTagPattern } from './tag-expression';

type TagIndex = Pick<SeriesIndex, 'find' | 'labels' | 'values'>;

const TAGS_MAX = 10_000;

export type TaggedMetrics = ReturnType<typeof createTaggedMetrics>;

/**
 * Implements Graphite's `/tags` with PromQL labels, using `name` for the metric name.
 * @param sinceMs include only metrics with samples since this time
 */
export function createTaggedMetrics(index: TagIndex, sinceMs: number) {
  async function found(expressions: readonly string[]): Promise<readonly LabelledSeries[]> {
    try {
      return await index.find(readTagExpressions(expressions), sinceMs);
    } catch (error) {
      if (error instanceof QueryError) throw new AppError('INVALID', `${error.message}.`);
      throw error;
    }
  }

  return {
    /** `disk_free;mount=/var;node=web` */
    async series(expressions: readonly string[]): Promise<string[]> {
      return (await found(expressions)).map(({ labels }) => taggedName(labels));
    },

    /** Tag names with a prefix, from all metrics or those matching the expressions. */
    async tags(expressions: readonly string[], prefix = ''): Promise<string[]> {
      const labels =
        expressions.length === 0
          ? await index.labels(sinceMs)
          : (await found(expressions)).flatMap((each) => Object.keys(each.labels));
      return sorted(
        labels.map((label) => (label === '__name__' ? 'name' : label)),
        prefix,
      );
    },

    /** A tag's values with a prefix. */
    async values(tag: string, expressions: readonly string[], prefix = ''): Promise<string[]> {
      const label = tag === 'name' ? '__name__' : tag;
      const values =
        expressions.length === 0
          ? await index.values(label, sinceMs)
          : (await found(expressions)).flatMap(({ labels }) => labels[label] ?? []);
      return sorted(values, prefix);
    },
  };
}

/**
 * Finds metrics matching `seriesByTag("name=load", "node=web")`.
 * @throws {QueryError}
 */
export async function findByTags(
  index: TagIndex,
  pattern: string,
  sinceMs: number,
): Promise<SampledMetric[]> {
  const found = await index.find(readTagPattern(pattern), sinceMs);
  return found.map(({ id, isCounter, unit, labels }) => {
    const { __name__: name = '', ...tags } = labels;
    const source = { seriesId: id, isCounter, unit };
    return { name: taggedName(labels), source, tags: { name, ...tags } };
  });
}

/** Graphite's name format for a tagged series. */
function taggedName({ __name__: name = '', ...tags }: Labels): string {
  const pairs = Object.entries(tags).sort(([a], [b]) => (a < b ? -1 : 1));
  return [name, ...pairs.map((pair) => pair.join('='))].join(';');
}

function sorted(texts: readonly string[], prefix: string): string[] {
  const wanted = texts.filter((text) => text.startsWith(prefix));
  return [...new Set(wanted)].sort().slice(0, TAGS_MAX);
}
