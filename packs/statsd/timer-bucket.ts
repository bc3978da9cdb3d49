import type { ReceivedName } from '@/agent/collectors/listener/received-name';
import type { Sample } from '@/agent/collectors/report-sink';
import type { SeriesDescription, Unit } from '@/common/base/metric';
import { type Bucket, seriesOf } from './buckets';
import type { StatsdLine } from './statsd-line';
import { ValueSketch } from './value-sketch';

export interface TimerOptions {
  /** `statsd.timers` or `statsd.histograms` */
  readonly below: string;
  readonly unit: Unit;
  /** Above 0 and below 100. */
  readonly percentiles: readonly number[];
}

/**
 * The distribution of a timer (`glork:320|ms`) or DogStatsD `h` or `d` metric, under statsd's
 * names. Lower, upper, mean and std are exact; median and percentiles come from a sketch.
 */
export class TimerBucket implements Bucket {
  readonly #series: readonly SeriesDescription[];
  readonly #percentiles: readonly number[];
  #sketch = new ValueSketch();
  #events = 0;
  #values = 0;
  #mean = 0;
  /** Sum of squared deviations from the mean (Welford). */
  #spread = 0;
  #lower = Number.POSITIVE_INFINITY;
  #upper = Number.NEGATIVE_INFINITY;

  constructor(name: ReceivedName, { below, unit, percentiles }: TimerOptions) {
    this.#percentiles = percentiles;
    this.#series = seriesOf(below, name, [
      ['count', 'count', 'Events since the last flush, adjusted for the sample rate.'],
      ['count_ps', 'per-second', 'Events per second.'],
      ['mean', unit, 'Mean of the values.'],
      ['std', unit, 'Standard deviation of the values.'],
      ['lower', unit, 'The smallest value.'],
      ['upper', unit, 'The largest value.'],
      ['median', unit, 'Median, accurate to 1 percent.'],
      ...percentiles.map(
        (percent) =>
          [
            `upper_${String(percent).replace('.', '_')}`,
            unit,
            `Percentile ${percent}, accurate to 1 percent.`,
          ] as const,
      ),
    ]);
  }

  get seriesCount(): number {
    return this.#series.length;
  }

  take({ values, rate }: StatsdLine): undefined {
    for (const text of values) {
      const value = Number(text);
      this.#events += 1 / rate;
      this.#values += 1;
      const distance = value - this.#mean;
      this.#mean += distance / this.#values;
      this.#spread += distance * (value - this.#mean);
      this.#lower = Math.min(this.#lower, value);
      this.#upper = Math.max(this.#upper, value);
      this.#sketch.add(value);
    }
  }

  /** Without events, only the count is reported. */
  flush(seconds: number): Sample[] {
    const spread =
      this.#values === 0
        ? []
        : [
            this.#mean,
            Math.sqrt(this.#spread / this.#values),
            this.#lower,
            this.#upper,
            ...this.#middle(),
          ];
    const values = [this.#events, this.#events / seconds, ...spread];
    this.#begin();
    return values.flatMap((value, index) => {
      const series = this.#series[index];
      return series === undefined ? [] : [{ series, value }];
    });
  }

  /** The median and percentiles. For an even count, the median averages the two middle values. */
  #middle(): number[] {
    const count = this.#values;
    const places = [Math.ceil(count / 2), Math.floor(count / 2) + 1];
    for (const percent of this.#percentiles) {
      places.push(Math.max(1, Math.round((percent / 100) * count)));
    }
    const found = this.#sketch.atRanks(places);
    const within = found.map((value) => Math.min(this.#upper, Math.max(this.#lower, value)));
    const [left = 0, right = 0, ...percentiles] = within;
    return [(left + right) / 2, ...percentiles];
  }

  #begin(): void {
    this.#sketch = new ValueSketch();
    this.#events = 0;
    this.#values = 0;
    this.#mean = 0;
    this.#spread = 0;
    this.#lower = Number.POSITIVE_INFINITY;
    this.#upper = Number.NEGATIVE_INFINITY;
  }
}
