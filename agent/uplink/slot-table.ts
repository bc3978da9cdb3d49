import { type SeriesDescription, seriesDescription, seriesKey } from '@/common/base/metric';
import { REPORT_LIMITS } from '@/common/protocol/report';
import type { AnnouncedSeries } from './outbox/series-file';

/**
 * Numbers an epoch's series in order of appearance. Reusing a description object costs one lookup
 * per sample.
 */
export class SlotTable {
  readonly #byObject = new WeakMap<SeriesDescription, number>();
  readonly #byKey = new Map<string, number>();
  readonly #series: AnnouncedSeries[] = [];
  readonly #slotsMax: number;

  constructor(slotsMax: number = REPORT_LIMITS.slots) {
    this.#slotsMax = slotsMax;
  }

  get size(): number {
    return this.#series.length;
  }

  /**
   * @returns `full` if no slot is left for a new series, which requires a new epoch; `unfit` if the
   *   server would reject it, such as for an overlong label
   */
  slotOf(series: SeriesDescription): number | 'full' | 'unfit' {
    const known = this.#byObject.get(series) ?? this.#byKey.get(seriesKey(series));
    if (known === undefined && this.#series.length >= this.#slotsMax) return 'full';
    if (known === undefined && !seriesDescription.safeParse(series).success) return 'unfit';
    const slot = known ?? this.#add(series);
    this.#byObject.set(series, slot);
    return slot;
  }

  /** The series of the slots `from` up to, not including, `to`. */
  between(from: number, to: number): AnnouncedSeries[] {
    return this.#series.slice(from, to);
  }

  #add(series: SeriesDescription): number {
    const slot = this.#series.length;
    const { metric, labels, path, unit, kind, help } = series;
    this.#series.push({ slot, metric, labels, path, unit, kind, help });
    this.#byKey.set(seriesKey(series), slot);
    return slot;
  }
}
