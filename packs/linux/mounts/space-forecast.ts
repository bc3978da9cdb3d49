import { HOUR_MS } from '@/common/base/duration';

interface Sample {
  readonly atMs: number;
  readonly availableBytes: number;
}

const WINDOW_MS = 3 * HOUR_MS;

/** Extrapolates the free space of one file system. */
export class SpaceForecast {
  #samples: Sample[] = [];

  add(sample: Sample): void {
    this.#samples = [
      ...this.#samples.filter(({ atMs }) => sample.atMs - atMs <= WINDOW_MS),
      sample,
    ];
  }

  /**
   * Uses the slowest growth among the thirds of the window, so that one large write is not a trend.
   * @returns `undefined` with less than an hour of samples, `Infinity` without steady growth
   */
  hoursLeft(): number | undefined {
    const [a, b, c, d] = [0, 1, 2, 3].map(
      (third) => this.#samples[Math.round((third * (this.#samples.length - 1)) / 3)],
    );
    if (!a || !b || !c || !d || d.atMs - a.atMs < HOUR_MS) return undefined;
    const growth = Math.min(bytesPerHour(a, b), bytesPerHour(b, c), bytesPerHour(c, d));
    return growth > 0 ? d.availableBytes / growth : Infinity;
  }
}

function bytesPerHour(from: Sample, to: Sample): number {
  return ((from.availableBytes - to.availableBytes) * HOUR_MS) / (to.atMs - from.atMs);
}
