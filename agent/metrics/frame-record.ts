import { encodeRecord, scanRecords } from '@/agent/uplink/outbox/record';
import type { SampleFrame } from '@/common/protocol/report';
import { eachSample, packFrame } from '@/common/protocol/sample-frame';

const SLOT_BYTES = 4;
const SAMPLE_BYTES = SLOT_BYTES + 8;

/** A journal record of samples with one timestamp: checksummed, with slots before values. */
export function frameRecord(
  atMs: number,
  slots: readonly number[],
  values: readonly number[],
): Buffer {
  const frame = packFrame(atMs, slots, values);
  const payload = Buffer.concat([frame.slots, frame.values]);
  return encodeRecord({ sequence: 0, samples: slots.length, atMs, payload });
}

/** A journal's intact frames, as views of `bytes`. Skips damage between them. */
export function framesIn(bytes: Buffer): { frames: SampleFrame[]; damagedBytes: number } {
  const { records, damagedBytes } = scanRecords(bytes);
  const frames = records.map(({ atMs, payload }) => {
    const whole = payload as Uint8Array<ArrayBuffer>;
    const slotsEnd = (whole.length / SAMPLE_BYTES) * SLOT_BYTES;
    return { atMs, slots: whole.subarray(0, slotsEnd), values: whole.subarray(slotsEnd) };
  });
  return { frames, damagedBytes };
}

/** The sample count of each series. */
export function countSlots(frames: readonly SampleFrame[]): Map<number, number> {
  const counts = new Map<number, number>();
  for (const frame of frames) {
    eachSample(frame, (slot) => counts.set(slot, (counts.get(slot) ?? 0) + 1));
  }
  return counts;
}

interface Column {
  readonly times: Float64Array;
  readonly values: Float64Array;
  count: number;
}

/**
 * The samples of the given series, in arrival order.
 * @param counts the sample count of each
 */
export function columnsOf(
  frames: readonly SampleFrame[],
  counts: ReadonlyMap<number, number>,
): Map<number, Column> {
  const columns = new Map<number, Column>();
  for (const [slot, count] of counts) {
    columns.set(slot, {
      times: new Float64Array(count),
      values: new Float64Array(count),
      count: 0,
    });
  }
  for (const frame of frames) {
    eachSample(frame, (slot, value) => {
      const column = columns.get(slot);
      if (column === undefined) return;
      column.times[column.count] = frame.atMs;
      column.values[column.count] = value;
      column.count += 1;
    });
  }
  return columns;
}
