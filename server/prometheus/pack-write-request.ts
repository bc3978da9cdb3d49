import { PbfWriter } from 'pbf';
import { compress } from 'snappyjs';
import type { WrittenSeries } from './series-batch';

/** A `WriteRequest` of remote write 1.0 as it travels. Labels must be in the order of their names. */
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
  writer.writeDoubleField(1, value);
  writer.writeVarintField(2, atMs);
}
