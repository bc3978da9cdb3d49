import type { Steps } from '@/common/metrics/promql/evaluate-query';
import { QueryEvaluation } from '@/common/metrics/promql/evaluate-query';
import { matcherOf } from '@/common/metrics/promql/matcher';
import { parseQuery } from '@/common/metrics/promql/parse-query';
import type { Matcher } from '@/common/metrics/promql/syntax';
import { keyOf, type Labels, type Outcome } from '@/common/metrics/promql/vector';
import type { TakenSamples } from '@/common/metrics/sent-samples';
import type { SeriesBatch } from '@/server/metrics/prometheus/series-batch';

/** Samples in memory, added in time order, for tests of queries and rules. */
export class MemorySamples {
  readonly #series = new Map<string, { labels: Labels; times: number[]; values: number[] }>();

  add(labels: Labels, atMs: number, value: number): void {
    const series = this.#series.get(keyOf(labels)) ?? { labels, times: [], values: [] };
    this.#series.set(keyOf(labels), series);
    series.times.push(atMs);
    series.values.push(value);
  }

  /** For batches with one sample per series. */
  async takeFrom(_: unknown, batch: SeriesBatch): Promise<TakenSamples> {
    for (const [place, value] of batch.values.entries()) {
      this.add(Object.fromEntries(batch.labelsAt(place)), batch.times[place] as number, value);
    }
    return { samples: batch.values.length, problem: '' };
  }

  async query(text: string, steps: Steps): Promise<Outcome> {
    const select = async (matchers: readonly Matcher[]) => {
      const tests = matchers.map(matcherOf);
      return [...this.#series.values()]
        .filter(({ labels }) => tests.every((matches) => matches(labels)))
        .map(({ labels, times, values }) => ({
          labels,
          samples: { times: Float64Array.from(times), values: Float64Array.from(values) },
        }));
    };
    return new QueryEvaluation(select, steps).evaluate(parseQuery(text));
  }
}
