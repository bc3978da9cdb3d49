/** Maximum relative error. */
const ACCURACY = 0.01;

const GROWTH = (1 + ACCURACY) / (1 - ACCURACY);
const LOG_GROWTH = Math.log(GROWTH);
/** Smaller magnitudes count as zero. */
const SMALLEST = 1e-6;
/** Larger magnitudes are clamped, which limits a sketch to 4,900 bins. */
const LARGEST = 1e15;

/**
 * A DDSketch (Masson, Rim and Lee, VLDB 2019) with bins that grow by 2%. Its size depends on the
 * range of the values, not on their count.
 */
export class ValueSketch {
  /** Counts by bin. Bin 0 holds zero, and negative bins hold negative values. */
  readonly #bins = new Map<number, number>();

  add(value: number): void {
    const bin = binOf(value);
    this.#bins.set(bin, (this.#bins.get(bin) ?? 0) + 1);
  }

  /** The values at the given 1-based ranks. */
  atRanks(ranks: readonly number[]): number[] {
    const bins = [...this.#bins].sort(([left], [right]) => left - right);
    return ranks.map((rank) => {
      let seen = 0;
      const found = bins.find(([, count]) => {
        seen += count;
        return seen >= rank;
      });
      return middleOf(found?.[0] ?? 0);
    });
  }
}

function binOf(value: number): number {
  const size = Math.min(Math.abs(value), LARGEST);
  if (size < SMALLEST) return 0;
  return Math.sign(value) * (1 + Math.ceil(Math.log(size / SMALLEST) / LOG_GROWTH));
}

/** The value with equal relative error to both bounds of the bin. */
function middleOf(bin: number): number {
  if (bin === 0) return 0;
  const upper = SMALLEST * GROWTH ** (Math.abs(bin) - 1);
  return (Math.sign(bin) * 2 * upper) / (1 + GROWTH);
}
