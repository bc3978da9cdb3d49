import { type Report, report } from '@/common/protocol/report';
import { frameLength } from '@/common/protocol/sample-frame';
import { wire } from '@/common/protocol/wire';
import { addLoss, type Loss } from './loss';
import type { StoredRecord } from './record';
import type { Segment } from './segment';

export interface Stripped {
  readonly records: readonly StoredRecord[];
  readonly loss: Loss | null;
}

/**
 * Drops a segment's samples. Keeps the pending reports that still have content without their
 * frames.
 * @param isHeld selects in-flight reports, which stay intact
 */
export function stripSegment(segment: Segment, isHeld: (sequence: number) => boolean): Stripped {
  const records: StoredRecord[] = [];
  let loss: Loss | null = null;
  for (const record of segment.read()) {
    if (!segment.pending.has(record.sequence)) continue;
    const stored = isHeld(record.sequence) ? undefined : decodeReport(record);
    if (stored === undefined || stored.frames.length === 0) {
      records.push(record);
      continue;
    }
    loss = addLoss(loss, samplesOf(stored));
    if (hasOtherSections(stored)) records.push(recordOf({ ...stored, frames: [] }));
  }
  return { records, loss };
}

/** Encodes a report for storage. */
export function recordOf(stored: Report): StoredRecord {
  return {
    sequence: stored.sequence,
    samples: stored.frames.reduce((sum, frame) => sum + frameLength(frame), 0),
    atMs: stored.atMs,
    payload: wire.encode(stored),
  };
}

/**
 * @returns undefined for an intact record that is not a valid report, such as after a format change
 */
export function decodeReport(record: StoredRecord): Report | undefined {
  try {
    return report.safeParse(wire.decode(record.payload)).data;
  } catch {
    return undefined;
  }
}

/** The samples of a report as a loss. */
export function samplesOf({ frames }: Report): Loss | null {
  return frames.reduce<Loss | null>(
    (loss, frame) =>
      addLoss(loss, {
        samples: frameLength(frame),
        reports: 0,
        fromMs: frame.atMs,
        toMs: frame.atMs,
      }),
    null,
  );
}

function hasOtherSections({ frames: _frames, ...rest }: Report): boolean {
  return Object.values(rest).some((part) => Array.isArray(part) && part.length > 0);
}
