import { groupOf } from '@/common/metrics/series/group-codec';
import type { OpenChunk } from './open-chunk';
import type { OpenSamples } from './open-samples';

/** Chunks per transaction, to limit how long the embedded database's only connection is held. */
const CHUNKS_AT_ONCE = 128;

/** Open chunks of hours before `hour`, the oldest first. */
export function dueChunks(open: OpenSamples, hour: number): OpenChunk[] {
  return open.chunks(hour).sort((a, b) => a.hour - b.hour || a.seriesId - b.seriesId);
}

/** Index ranges of same-hour chunks: CHUNKS_AT_ONCE each, extended to the end of the last group. */
export function* stretches(
  due: readonly OpenChunk[],
): Generator<readonly [first: number, last: number]> {
  for (let first = 0; first < due.length;) {
    let last = first + 1;
    const hour = due[first]?.hour;
    while (due[last]?.hour === hour && (last - first < CHUNKS_AT_ONCE || isOneGroup(due, last))) {
      last += 1;
    }
    yield [first, last];
    first = last;
  }
}

function isOneGroup(due: readonly OpenChunk[], place: number): boolean {
  const [before = 0, here = 0] = [due[place - 1]?.seriesId, due[place]?.seriesId];
  return groupOf(before) === groupOf(here);
}
