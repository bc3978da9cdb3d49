import { NO_SAMPLES, normalizeSamples, type Samples } from '@/common/metrics/series/samples';
import type { SeriesFrame } from '../storage/sample-store';

/** Well above the time until a sample is readable. */
const HELD_MS = 120_000;

/** Recent samples of recording rules, which the next rule needs before VictoriaMetrics returns them. */
export class RuleOutputs {
  readonly #series = new Map<number, { atMs: number; value: number; heldMs: number }[]>();

  track(seriesIds: readonly number[]): void {
    for (const id of seriesIds) if (!this.#series.has(id)) this.#series.set(id, []);
  }

  add({ atMs, seriesIds, values }: SeriesFrame, nowMs: number): void {
    // All series of a frame have the same source.
    if (!this.#series.has(seriesIds[0] as number)) return;
    for (const [index, id] of seriesIds.entries()) {
      const recent = this.#series.get(id)?.filter(({ heldMs }) => nowMs - heldMs < HELD_MS) ?? [];
      this.#series.set(id, [...recent, { atMs, value: values[index] as number, heldMs: nowMs }]);
    }
  }

  samples(seriesId: number): Samples {
    const held = this.#series.get(seriesId);
    if (held === undefined) return NO_SAMPLES;
    return normalizeSamples({
      times: Float64Array.from(held, ({ atMs }) => atMs),
      values: Float64Array.from(held, ({ value }) => value),
    });
  }
}
