import { AppError } from '@/common/base/errors';
import type { Announcement, SampleFrame } from '@/common/protocol/report';
import { eachSample, frameLength } from '@/common/protocol/sample-frame';
import type { SeriesFrame } from '@/server/metrics/storage/sample-store';
import { NOT_STORED } from '@/server/metrics/storage/series-index';
import { type Vital, type VitalValues, vitalOf } from './vitals';

const UNKNOWN = 0xffff_ffff;

/** Maps an epoch's slots to series for one session, with one array lookup per sample. */
export interface SlotTable {
  /** @param seriesIds in the order of the announced series */
  announce(series: Announcement['series'], seriesIds: readonly number[]): void;
  /**
   * Omits samples of series that are not stored.
   * @param vitals updated from the relevant samples
   * @throws {AppError} INVALID for an unannounced slot
   */
  translate(frame: SampleFrame, vitals: VitalValues): SeriesFrame;
}

export function createSlotTable(): SlotTable {
  let ids = new Uint32Array(64).fill(UNKNOWN);
  const vitalsOfSlots = new Map<number, Vital>();

  function reserve(slot: number): void {
    if (slot < ids.length) return;
    const larger = new Uint32Array(Math.max(slot + 1, ids.length * 2)).fill(UNKNOWN);
    larger.set(ids);
    ids = larger;
  }

  return {
    announce(series, seriesIds) {
      for (const [index, { slot, ...description }] of series.entries()) {
        reserve(slot);
        ids[slot] = seriesIds[index] ?? UNKNOWN;
        const vital = vitalOf(description);
        if (vital === undefined) vitalsOfSlots.delete(slot);
        else vitalsOfSlots.set(slot, vital);
      }
    },

    translate(frame, vitals) {
      const count = frameLength(frame);
      const seriesIds = new Uint32Array(count);
      const values = new Float64Array(count);
      let index = 0;
      eachSample(frame, (slot, value) => {
        const id = ids[slot] ?? UNKNOWN;
        if (id === UNKNOWN) throw new AppError('INVALID', `Slot ${slot} was never announced.`);
        vitalsOfSlots.get(slot)?.(value, vitals);
        if (id === NOT_STORED) return;
        seriesIds[index] = id;
        values[index] = value;
        index += 1;
      });
      const { atMs } = frame;
      if (index === count) return { atMs, seriesIds, values };
      return { atMs, seriesIds: seriesIds.slice(0, index), values: values.slice(0, index) };
    },
  };
}
