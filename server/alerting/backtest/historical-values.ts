import { HOUR_MS } from '@/common/base/duration';
import type { Labels } from '@/common/base/metric';
import { CollectedTree, segmentsOf } from '@/common/expression/collected-tree';
import type { Path } from '@/common/expression/path';
import { Missing } from '@/common/expression/values';
import type { Samples } from '@/common/metrics/series/samples';
import type { Sql } from '@/server/db/database';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { findSeriesOfCollectors, type StoredSeries } from '@/server/metrics/storage/series-queries';
import { findSharedFacts } from '@/server/monitoring/inventory/inventory-queries';

/** A node's series and its stored samples. */
export interface HistoricalSeries extends Samples {
  readonly path: string;
  readonly labels: Labels;
}

/** Values of one resolution. */
export interface HistoricalValues {
  readonly series: readonly HistoricalSeries[];
  /** How long each value is valid: an hour, or until the next. */
  readonly coversMs: number;
}

export interface ValueQuery {
  readonly nodeId: string;
  /** The collector values that the check reads. */
  readonly reads: readonly Path[];
  /** Those that the node may lack altogether, such as the swap usage of a host without swap. */
  readonly optionalReads: readonly Path[];
  /** Excludes the series of other mounts. */
  readonly mount: string | undefined;
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * The stored values that a check reads, starting with the older ones as hourly means.
 * @returns the name of the first value that is not stored as numbers, if any
 */
export async function findHistoricalValues(
  sql: Sql,
  samples: Pick<SampleStore, 'samples' | 'range' | 'beginMs'>,
  { nodeId, reads, optionalReads, mount, fromMs, untilMs }: ValueQuery,
): Promise<readonly HistoricalValues[] | { readonly missing: string }> {
  const rows = await findSeriesOfCollectors(
    sql,
    nodeId,
    reads.map(({ segments: [name = ''] }) => name),
  );
  const placed = rows.map((row) => ({ row, segments: segmentsOf(row) }));
  const unstored = reads.filter((read) => !placed.some(({ segments }) => names(read, segments)));
  for (const read of unstored) {
    const isOptional = optionalReads.some(({ below }) => below === read.below);
    // A parent of stored series, or a fact, has a value on the agent.
    const isParent = placed.some(({ segments }) =>
      names(read, segments.slice(0, read.segments.length)),
    );
    if (!isOptional || isParent || (await isFact(sql, nodeId, read)))
      return { missing: `collector.${read.below}` };
  }
  const found = placed.filter(({ segments }) => reads.some((read) => names(read, segments)));
  const series = found
    .map(({ row }) => row)
    .filter(({ labels }) => mount === undefined || (labels.mount ?? mount) === mount);

  const fineMs = Math.max(fromMs, samples.beginMs());
  const fine = await samples.samples(
    series.map(({ id }) => id),
    fineMs,
    untilMs,
  );
  const values = series.flatMap(({ id, path, labels }) => {
    const stored = fine.get(id);
    return stored === undefined ? [] : [{ path, labels, ...stored }];
  });
  const recent = { series: values, coversMs: 0 };
  if (fineMs <= fromMs) return [recent];
  return [await hourly(samples, series, { nodeId, fromMs, untilMs: fineMs }), recent];
}

async function isFact(sql: Sql, nodeId: string, read: Path): Promise<boolean> {
  const [name = ''] = read.segments;
  const [stored] = await findSharedFacts(sql, name, [nodeId]);
  if (stored === undefined) return false;
  const tree = new CollectedTree(name, { samples: [], facts: JSON.parse(stored.facts) });
  return !(tree.lookup(read) instanceof Missing);
}

/** Whether a path names exactly this series. Parent paths include facts, which are not stored. */
function names({ segments }: Path, series: readonly string[]): boolean {
  return (
    segments.length === series.length &&
    segments.every((segment, at) => segment === '*' || segment === series[at])
  );
}

async function hourly(
  samples: Pick<SampleStore, 'range'>,
  wanted: readonly StoredSeries[],
  { nodeId, fromMs, untilMs }: Pick<ValueQuery, 'nodeId' | 'fromMs' | 'untilMs'>,
): Promise<HistoricalValues> {
  const metrics = new Set(wanted.map(({ metric }) => metric));
  const { firstMs, stepMs, series } = await samples.range({
    nodeId,
    select: [...metrics].map((metric) => ({ metric, labels: {} })),
    fromMs,
    toMs: untilMs,
    points: Math.ceil((untilMs - fromMs) / HOUR_MS) + 2,
  });
  const ids = new Set(wanted.map(({ id }) => id));
  return {
    coversMs: stepMs,
    series: series
      .filter(({ seriesId }) => ids.has(seriesId))
      .map(({ path, labels, mean }) => {
        const known = mean.flatMap((value, at) =>
          value === null ? [] : [[firstMs + at * stepMs, value] as const],
        );
        return {
          path,
          labels,
          times: Float64Array.from(known, ([atMs]) => atMs),
          values: Float64Array.from(known, ([, value]) => value),
        };
      }),
  };
}
