import { normalizeSamples, type Samples } from '@/common/metrics/series/samples';
import type { SampleFrame } from '@/common/protocol/report';
import type { ChunkFile } from './chunk-file';
import { ChunkFileWriter } from './chunk-file-writer';
import { columnsOf, countSlots } from './frame-record';

/** Samples held as columns at a time: 2 MB. */
const SAMPLES_AT_ONCE = 131_072;
/** Series compressed before yielding to the event loop: a few milliseconds of work. */
const SERIES_AT_ONCE = 32;

/** Receives a journal's series in ascending batches. */
export type SeriesVisitor = (
  series: readonly (readonly [slot: number, Samples])[],
) => Promise<void>;

/**
 * Compresses a journal's frames into a chunk file.
 * @returns undefined for an empty journal
 */
export async function writeChunks(
  path: string,
  frames: readonly SampleFrame[],
  visit?: SeriesVisitor,
): Promise<ChunkFile | undefined> {
  const counts = [...countSlots(frames)].sort(([a], [b]) => a - b);
  if (counts.length === 0) return undefined;
  const writer = await ChunkFileWriter.create(path);
  try {
    for (const part of partsOf(counts)) {
      const columns = [...columnsOf(frames, new Map(part))];
      for (let start = 0; start < columns.length; start += SERIES_AT_ONCE) {
        const some = columns.slice(start, start + SERIES_AT_ONCE);
        const series = some.map(([slot, samples]) => [slot, normalizeSamples(samples)] as const);
        await writer.add(series);
        await visit?.(series);
      }
    }
    return await writer.finish();
  } catch (error) {
    await writer.abandon();
    throw error;
  }
}

type Count = readonly [slot: number, samples: number];

function* partsOf(counts: readonly Count[]): Generator<Count[]> {
  let part: Count[] = [];
  let samples = 0;
  for (const count of counts) {
    if (part.length > 0 && samples + count[1] > SAMPLES_AT_ONCE) {
      yield part;
      part = [];
      samples = 0;
    }
    part.push(count);
    samples += count[1];
  }
  if (part.length > 0) yield part;
}
