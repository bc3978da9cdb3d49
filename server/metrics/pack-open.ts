import { setImmediate as breathe } from 'node:timers/promises';
import { packRow, packSnapshot, SNAPSHOT } from './journal-row';
import type { OpenSamples } from './open-samples';

/** A snapshot is cut into rows of about this size. */
const ROW_BYTES = 500_000;

/**
 * Packed between two turns of the event loop, a millisecond's work: each statement of a report or a page
 * waits for one. A chunk costs as much as a hundred samples in it.
 */
const SAMPLES_AT_ONCE = 4_000;
const CHUNK_SAMPLES = 100;

/** All open samples, compressed, as the rows of a snapshot; each is packed when it is asked for. */
export async function* packOpen(open: OpenSamples): AsyncGenerator<Uint8Array> {
  const records: Uint8Array[] = [];
  let sizeBytes = 0;
  let packed = 0;
  for (const chunk of open.chunks()) {
    const record = packSnapshot(chunk.seriesId, open.borrow([chunk]));
    records.push(record);
    sizeBytes += record.length;
    if (sizeBytes >= ROW_BYTES) {
      yield packRow(SNAPSHOT, records.splice(0));
      sizeBytes = 0;
    }
    packed += CHUNK_SAMPLES + chunk.count;
    if (packed < SAMPLES_AT_ONCE) continue;
    packed = 0;
    await breathe();
  }
  if (records.length > 0) yield packRow(SNAPSHOT, records);
}
