import { QueryError } from '../graphite/query-error';
import type { Arguments, InstantFunction } from './instant-function';
import { numberText } from './matrix-text';
import { assertLabelName, distinct, keyOf, type VectorSeries, vectorOf, withLabel } from './vector';

interface Bucket {
  readonly upper: number;
  /** Cumulative. */
  count: number;
}

type BucketSeries = VectorSeries & { readonly upper: number };

/** Relative differences up to this are rounding errors of `rate`. */
const TOLERANCE = 1e-12;
const QUANTILES_MAX = 10;

/** As in Prometheus, these ignore float samples. Native histograms are not stored. */
const NATIVE_ONLY = ['avg', 'count', 'sum', 'stddev', 'stdvar'];

/** Functions over classic histograms, whose buckets are series with an `le` label. */
export const HISTOGRAM_FUNCTIONS: Readonly<Record<string, InstantFunction>> = {
  ...Object.fromEntries(
    NATIVE_ONLY.map((name) => [
      `histogram_${name}`,
      { takes: 'vector', apply: () => vectorOf([]) },
    ]),
  ),
  histogram_quantile: {
    takes: 'scalar vector',
    apply: (given) => vectorOf(quantiles(given, given.numbers[0] ?? [])),
  },
  histogram_quantiles: {
    takes: 'vector string scalar scalar*',
    apply(given) {
      const [label = ''] = given.texts;
      assertLabelName(label);
      if (given.numbers.length > QUANTILES_MAX)
        throw new QueryError(`Expected at most ${QUANTILES_MAX} quantiles`);
      if (given.series?.some(({ labels }) => Object.hasOwn(labels, label))) {
        throw new QueryError(`The label ${label} already exists: choose another name`);
      }
      const series = given.numbers.flatMap((ranks) => {
        const [rank = 0] = ranks;
        if (ranks.some((other) => !Object.is(other, rank)))
          throw new QueryError('Expected constant quantiles');
        const text = Number.isInteger(rank) ? rank.toFixed(1) : numberText(rank);
        return quantiles(given, ranks).map((one) => ({
          ...one,
          labels: withLabel(one.labels, label, text),
        }));
      });
      return vectorOf(distinct(series));
    },
  },
  histogram_fraction: {
    takes: 'scalar scalar vector',
    apply(given) {
      const [lower = [], upper = []] = given.numbers;
      return vectorOf(
        eachHistogram(given, (buckets, step) =>
          fraction(buckets, lower[step] as number, upper[step] as number),
        ),
      );
    },
  },
};

function quantiles(given: Arguments, ranks: readonly number[]): VectorSeries[] {
  return eachHistogram(given, (buckets, step) => bucketQuantile(buckets, ranks[step] as number));
}

/** Calls `compute` with ascending, distinct buckets. Series without a valid `le` are ignored. */
function eachHistogram(
  { series = [], timesMs }: Arguments,
  compute: (buckets: Bucket[], step: number) => number,
): VectorSeries[] {
  const histograms = new Map<string, BucketSeries[]>();
  for (const one of series) {
    const upper = Number(one.labels.le?.replace(/^([-+]?)inf(?:inity)?$/i, '$1Infinity'));
    if (Number.isNaN(upper)) continue;
    const labels = withLabel(one.labels, 'le', '');
    const members = histograms.get(keyOf(labels)) ?? [];
    histograms.set(keyOf(labels), members);
    members.push({ labels, values: one.values, upper });
  }
  return [...histograms.values()].map((members) => {
    members.sort((a, b) => a.upper - b.upper || 0);
    const values = timesMs.map((_, step) => {
      const buckets = bucketsAt(members, step);
      return buckets.length === 0 ? undefined : compute(buckets, step);
    });
    return { labels: members[0]?.labels ?? {}, values, dropsName: true };
  });
}

function bucketsAt(members: readonly BucketSeries[], step: number): Bucket[] {
  const buckets: Bucket[] = [];
  for (const { upper, values } of members) {
    const [count, last] = [values[step], buckets.at(-1)];
    if (count === undefined) continue;
    if (last?.upper === upper) last.count += count;
    else buckets.push({ upper, count });
  }
  return buckets;
}

/** The number of observations; NaN without a `+Inf` bucket. */
function totalOf(buckets: readonly Bucket[]): number {
  const last = buckets.at(-1);
  return last?.upper === Number.POSITIVE_INFINITY ? last.count : Number.NaN;
}

function bucketQuantile(buckets: Bucket[], quantile: number): number {
  if (!(quantile >= 0 && quantile <= 1)) return quantile * Number.POSITIVE_INFINITY;
  makeMonotonic(buckets);
  const total = totalOf(buckets);
  if (buckets.length < 2 || !total) return Number.NaN;
  const rank = quantile * total;
  const index = buckets.findIndex(({ count }, at) => count >= rank || at === buckets.length - 1);
  const { upper, count } = buckets[index] as Bucket;
  const before = buckets[index - 1] ?? { upper: 0, count: 0 };
  if (index === buckets.length - 1) return before.upper;
  if (index === 0 && upper <= 0) return upper;
  return before.upper + (upper - before.upper) * ((rank - before.count) / (count - before.count));
}

/** Buckets are not scraped atomically, so a count may be lower than the one before it. */
function makeMonotonic(buckets: Bucket[]): void {
  let previous = buckets[0]?.count ?? 0;
  for (const bucket of buckets) {
    const margin = TOLERANCE * (Math.abs(bucket.count) + Math.abs(previous));
    if (bucket.count - previous < margin) bucket.count = previous;
    previous = bucket.count;
  }
}

function fraction(buckets: readonly Bucket[], lower: number, upper: number): number {
  const total = totalOf(buckets);
  if (!total || Number.isNaN(lower) || Number.isNaN(upper)) return Number.NaN;
  if (lower >= upper) return 0;
  const rank = (value: number) => Math.min(total, rankOf(buckets, value));
  return (rank(upper) - rank(lower)) / total;
}

/** Estimates the number of observations up to a value. */
function rankOf(buckets: readonly Bucket[], value: number): number {
  const isPositive = (buckets[0]?.upper ?? 0) > 0;
  let before = { upper: isPositive ? 0 : Number.NEGATIVE_INFINITY, count: 0 };
  for (const bucket of buckets) {
    if (value <= before.upper) break;
    if (value < bucket.upper) {
      if (before.upper === Number.NEGATIVE_INFINITY) return bucket.count;
      const share = (value - before.upper) / (bucket.upper - before.upper);
      return before.count + (bucket.count - before.count) * share;
    }
    before = bucket;
  }
  return before.count;
}
