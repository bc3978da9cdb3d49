import type { RangeSeries } from '@/common/metrics/range';
import type { Samples } from '@/common/metrics/series/samples';
import type { RollUps } from '@/common/metrics/series/week-roll-ups';

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** Round bucket widths with common multiples. */
const STEPS_MS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * SECOND_MS),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR_MS),
];

/** Bucket i covers [firstMs + i·stepMs, firstMs + (i+1)·stepMs); boundaries are multiples of stepMs. */
export interface Grid {
  readonly firstMs: number;
  readonly stepMs: number;
  readonly buckets: number;
}

/** The finest grid with nice steps of `stepMsMin` or more that covers the range in `points` buckets. */
export function gridOf(fromMs: number, toMs: number, points: number, stepMsMin = 0): Grid {
  for (const stepMs of STEPS_MS) {
    const grid = gridWith(fromMs, toMs, stepMs);
    if (stepMs >= stepMsMin && grid.buckets <= points) return grid;
  }
  const days = Math.max(1, Math.ceil((toMs - fromMs) / points / DAY_MS));
  const grid = gridWith(fromMs, toMs, days * DAY_MS);
  // A range that straddles one boundary more than its length suggests needs a wider step.
  return grid.buckets <= points ? grid : gridWith(fromMs, toMs, widened(days, points) * DAY_MS);
}

/** One bucket of the aligned grid is lost to alignment, so the others must hold the whole range. */
function widened(days: number, points: number): number {
  return Math.ceil((days * points) / (points - 1));
}

function gridWith(fromMs: number, toMs: number, stepMs: number): Grid {
  const firstMs = Math.floor(fromMs / stepMs) * stepMs;
  return { firstMs, stepMs, buckets: Math.ceil((toMs - firstMs) / stepMs) };
}

/** Timestamped samples or aggregates. */
interface Column extends Pick<RollUps, 'min' | 'max' | 'sum'> {
  /** The unit of the timestamps. */
  readonly unitMs: number;
  /** Absent for raw samples, which each count once. */
  readonly count?: Float64Array;
  /** Timestamps to exclude. */
  readonly elsewhere?: ReadonlySet<number> | undefined;
}

/** Minimum, maximum, sum and count of each bucket of one series. */
export class Buckets {
  readonly #grid: Grid;
  readonly #min: Float64Array;
  readonly #max: Float64Array;
  readonly #sum: Float64Array;
  readonly #count: Float64Array;

  constructor(grid: Grid) {
    this.#grid = grid;
    this.#min = new Float64Array(grid.buckets).fill(Number.POSITIVE_INFINITY);
    this.#max = new Float64Array(grid.buckets).fill(Number.NEGATIVE_INFINITY);
    this.#sum = new Float64Array(grid.buckets);
    this.#count = new Float64Array(grid.buckets);
  }

  /** Samples outside of the grid are left out. */
  addSamples({ times, values }: Samples): void {
    this.#add(times, { unitMs: 1, min: values, max: values, sum: values });
  }

  /** @param elsewhere hours to exclude */
  addRollUps(rollUps: RollUps, elsewhere?: ReadonlySet<number>): void {
    this.#add(rollUps.hours, { ...rollUps, unitMs: HOUR_MS, elsewhere });
  }

  #add(times: Float64Array, { unitMs, elsewhere, min, max, sum, count }: Column): void {
    const { firstMs, stepMs, buckets } = this.#grid;
    const [mins, maxs, sums, counts] = [this.#min, this.#max, this.#sum, this.#count];
    for (let index = 0; index < times.length; index++) {
      const time = times[index] as number;
      const bucket = Math.floor((time * unitMs - firstMs) / stepMs);
      if (bucket < 0 || bucket >= buckets || elsewhere?.has(time)) continue;
      const [least, most] = [min[index] as number, max[index] as number];
      if (least < (mins[bucket] as number)) mins[bucket] = least;
      if (most > (maxs[bucket] as number)) maxs[bucket] = most;
      sums[bucket] = (sums[bucket] as number) + (sum[index] as number);
      counts[bucket] =
        (counts[bucket] as number) + (count === undefined ? 1 : (count[index] as number));
    }
  }

  /** Empty buckets are null, to preserve gaps. */
  columns(): Pick<RangeSeries, 'mean' | 'min' | 'max'> {
    const mean: (number | null)[] = [];
    const min: (number | null)[] = [];
    const max: (number | null)[] = [];
    for (let bucket = 0; bucket < this.#grid.buckets; bucket++) {
      const count = this.#count[bucket] as number;
      const empty = count === 0;
      mean.push(empty ? null : (this.#sum[bucket] as number) / count);
      min.push(empty ? null : (this.#min[bucket] as number));
      max.push(empty ? null : (this.#max[bucket] as number));
    }
    return { mean, min, max };
  }
}
