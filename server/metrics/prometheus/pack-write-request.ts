import { PbfWriter } from 'pbf';
import { compress } from 'snappyjs';
import {
  fromStoredValue,
  STALE_MARKER,
  STALE_NAN_BITS,
} from '@/common/metrics/series/stale-marker';
import type { WrittenSeries } from './series-batch';

/** Encodes a remote write 1.0 `WriteRequest`. Labels must be sorted by name. */
export function packWriteRequest(series: readonly WrittenSeries[]): Uint8Array {
  const writer = new PbfWriter();
  for (const each of series) writer.writeMessage(1, writeSeries, each);
  return compress(writer.finish());
}

function writeSeries({ labels, times, values }: WrittenSeries, writer: PbfWriter): void {
  for (const label of labels) writer.writeMessage(1, writeLabel, label);
  for (const [index, atMs] of times.entries()) {
    writer.writeMessage(2, writeSample, [values[index] ?? Number.NaN, atMs] as const);
  }
}

function writeLabel([name, value]: readonly [string, string], writer: PbfWriter): void {
  writer.writeStringField(1, name);
  writer.writeStringField(2, value);
}

function writeSample([value, atMs]: readonly [number, number], writer: PbfWriter): void {
  writer.writeDoubleField(1, fromStoredValue(value));
  if (value === STALE_MARKER) {
    const { buffer, byteOffset } = writer.buf;
    new DataView(buffer, byteOffset).setBigUint64(writer.pos - 8, STALE_NAN_BITS, true);
  }
  writer.writeVarintField(2, atMs);
}
