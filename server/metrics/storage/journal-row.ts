import { ChunkError } from '@/common/metrics/series/bit-stream';
import { decodeChunk, encodeChunk } from '@/common/metrics/series/chunk-codec';
import type { Samples } from '@/common/metrics/series/samples';
import { frameBytesMax, readFrame, writeFrame } from './journal-frame';
import type { SeriesFrame } from './sample-store';

/**
 * The journal's row format, little-endian:
 *
 *     version   1 byte
 *     kind      1 byte          FRAMES, SNAPSHOT or PLAIN_FRAMES
 *     records   of that kind, one after the other
 *
 *     frame     see journal-frame.ts
 *     snapshot  series id u32, length u32, one sealed chunk (common/metrics/series/chunk-codec.ts)
 *     plain     count u32, time f64, count × series id u32, count × value f64
 */
export const SNAPSHOT = 2;
export const FRAMES = 3;
/** The format until 0.1.0, which an upgraded server may still find. */
const PLAIN_FRAMES = 1;

const VERSION = 1;
const HEADER_BYTES = 2;
const FRAME_HEADER_BYTES = 12;
const SNAPSHOT_HEADER_BYTES = 8;
const ID_BYTES = 4;
const VALUE_BYTES = 8;

export function packRow(kind: number, records: readonly Uint8Array[]): Uint8Array {
  let sizeBytes = HEADER_BYTES;
  for (const record of records) sizeBytes += record.length;
  const row = new Uint8Array(sizeBytes);
  row[0] = VERSION;
  row[1] = kind;
  let end = HEADER_BYTES;
  for (const record of records) {
    row.set(record, end);
    end += record.length;
  }
  return row;
}

export function packFrames(frames: readonly SeriesFrame[]): Uint8Array {
  let sizeBytesMax = 0;
  for (const frame of frames) sizeBytesMax += frameBytesMax(frame);
  const bytes = new Uint8Array(sizeBytesMax);
  const view = viewOf(bytes);
  let end = 0;
  for (const frame of frames) end = writeFrame(view, end, frame);
  return bytes.slice(0, end);
}

export function packSnapshot(seriesId: number, samples: Samples): Uint8Array {
  const chunk = encodeChunk(samples);
  const bytes = new Uint8Array(SNAPSHOT_HEADER_BYTES + chunk.length);
  viewOf(bytes).setUint32(0, seriesId, true);
  viewOf(bytes).setUint32(4, chunk.length, true);
  bytes.set(chunk, SNAPSHOT_HEADER_BYTES);
  return bytes;
}

export interface RowVisitor {
  frame(frame: SeriesFrame): void;
  snapshot(seriesId: number, samples: Samples): void;
}

/** @throws {ChunkError | RangeError} for a truncated or corrupt row, or another version */
export function readRow(row: Uint8Array, visitor: RowVisitor): void {
  const [version, kind] = row;
  if (version !== VERSION) throw new ChunkError(`unsupported journal row version ${version}`);
  const read = READERS.get(kind);
  if (read === undefined) throw new ChunkError(`unknown journal row kind ${kind}`);
  const view = viewOf(row);
  for (let start = HEADER_BYTES; start < row.length;) start = read(view, start, visitor);
}

type ReadRecord = (view: DataView, start: number, visitor: RowVisitor) => number;

const READERS = new Map<number | undefined, ReadRecord>([
  [FRAMES, readPacked],
  [SNAPSHOT, readSnapshot],
  [PLAIN_FRAMES, readPlain],
]);

function readPacked(view: DataView, start: number, visitor: RowVisitor): number {
  const { frame, end } = readFrame(view, start);
  visitor.frame(frame);
  return end;
}

function readPlain(view: DataView, start: number, visitor: RowVisitor): number {
  need(view, start, FRAME_HEADER_BYTES);
  const count = view.getUint32(start, true);
  const atMs = view.getFloat64(start + 4, true);
  const ids = start + FRAME_HEADER_BYTES;
  const values = ids + count * ID_BYTES;
  const end = values + count * VALUE_BYTES;
  need(view, ids, end - ids);
  const { buffer, byteOffset } = view;
  // Copy, because typed arrays require aligned offsets.
  visitor.frame({
    atMs,
    seriesIds: new Uint32Array(buffer.slice(byteOffset + ids, byteOffset + values)),
    values: new Float64Array(buffer.slice(byteOffset + values, byteOffset + end)),
  });
  return end;
}

function readSnapshot(view: DataView, start: number, visitor: RowVisitor): number {
  need(view, start, SNAPSHOT_HEADER_BYTES);
  const seriesId = view.getUint32(start, true);
  const length = view.getUint32(start + 4, true);
  const chunk = start + SNAPSHOT_HEADER_BYTES;
  need(view, chunk, length);
  const bytes = new Uint8Array(view.buffer, view.byteOffset + chunk, length);
  visitor.snapshot(seriesId, decodeChunk(bytes));
  return chunk + length;
}

function need(view: DataView, start: number, sizeBytes: number): void {
  if (start + sizeBytes > view.byteLength) throw new ChunkError('truncated journal row');
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
