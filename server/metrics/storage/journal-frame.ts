import { ChunkError } from '@/common/metrics/series/bit-stream';
import type { SeriesFrame } from './sample-store';
import { readVarint, VARINT_BYTES_MAX, varintBytes, writeVarint } from './varint';

/**
 * The journal's frame format, little-endian. A sample's main cost is its size, because the database
 * writes it twice, so each value uses its shortest lossless encoding:
 *
 *     count    u32, time f64
 *     ids      consecutive runs: varint of the preceding gap, varint of the length
 *     forms    two bits for each value, four to a byte
 *     values   hundredths as i16 or as i32, u48 for a whole number, or f64
 */
const HEADER_BYTES = 12;
const VALUE_BYTES = [2, 4, 6, 8] as const;
const [SHORT, LONG, WHOLE, DOUBLE] = [0, 1, 2, 3] as const;
const WHOLE_MAX = 2 ** 48 - 1;
const TWO_32 = 2 ** 32;

/** An upper bound on the frame's encoded size. */
export function frameBytesMax({ seriesIds }: SeriesFrame): number {
  const { length } = seriesIds;
  return HEADER_BYTES + length * (2 * VARINT_BYTES_MAX + 8) + Math.ceil(length / 4);
}

/**
 * @param view must be zeroed from `start`
 * @returns the frame's end offset
 */
export function writeFrame(view: DataView, start: number, frame: SeriesFrame): number {
  const { atMs, seriesIds, values } = frame;
  view.setUint32(start, seriesIds.length, true);
  view.setFloat64(start + 4, atMs, true);
  const forms = writeIds(view, start + HEADER_BYTES, seriesIds);
  return writeValues(view, forms, values);
}

function writeIds(view: DataView, start: number, ids: Uint32Array): number {
  let end = start;
  let next = 0;
  for (let index = 0; index < ids.length;) {
    const first = ids[index] as number;
    let length = 1;
    while (index + length < ids.length && ids[index + length] === first + length) length += 1;
    // Modulo 2³², because series IDs are not necessarily ascending.
    end = writeVarint(view, end, (first - next) >>> 0);
    end = writeVarint(view, end, length);
    next = first + length;
    index += length;
  }
  return end;
}

function writeValues(view: DataView, start: number, values: Float64Array): number {
  const count = values.length;
  let end = start + Math.ceil(count / 4);
  for (let index = 0; index < count; index++) {
    const value = values[index] as number;
    const hundredths = Math.round(value * 100);
    const form = formOf(value, hundredths);
    writeValue(view, end, form, form === SHORT || form === LONG ? hundredths : value);
    end += VALUE_BYTES[form] as number;
    const forms = start + (index >> 2);
    view.setUint8(forms, view.getUint8(forms) | (form << ((index & 3) * 2)));
  }
  return end;
}

/** The shortest lossless encoding. */
function formOf(value: number, hundredths: number): number {
  // Negative zero cannot be encoded as hundredths.
  const isExact = hundredths / 100 === value && (hundredths !== 0 || 1 / value > 0);
  if (isExact && hundredths === (hundredths << 16) >> 16) return SHORT;
  if (isExact && hundredths === (hundredths | 0)) return LONG;
  return value > 0 && value <= WHOLE_MAX && Number.isInteger(value) ? WHOLE : DOUBLE;
}

function writeValue(view: DataView, at: number, form: number, value: number): void {
  if (form === SHORT) view.setInt16(at, value, true);
  else if (form === LONG) view.setInt32(at, value, true);
  else if (form === DOUBLE) view.setFloat64(at, value, true);
  else {
    view.setUint32(at, value >>> 0, true);
    view.setUint16(at + 4, value / TWO_32, true);
  }
}

/**
 * @returns the frame and its end offset
 * @throws {ChunkError | RangeError} if it is truncated or corrupt
 */
export function readFrame(view: DataView, start: number): { frame: SeriesFrame; end: number } {
  const count = view.getUint32(start, true);
  const atMs = view.getFloat64(start + 4, true);
  // Each value needs at least two bytes. Reject a corrupt count before allocating.
  if (count * 2 > view.byteLength - start) throw new ChunkError('truncated journal frame');
  const seriesIds = new Uint32Array(count);
  const forms = readIds(view, start + HEADER_BYTES, seriesIds);
  const values = new Float64Array(count);
  const end = readValues(view, forms, values);
  return { frame: { atMs, seriesIds, values }, end };
}

function readIds(view: DataView, start: number, ids: Uint32Array): number {
  let end = start;
  let next = 0;
  const varint = () => {
    const value = readVarint(view, end);
    end += varintBytes(value);
    return value;
  };
  for (let index = 0; index < ids.length;) {
    next += varint();
    const length = varint();
    if (length === 0 || length > ids.length - index) {
      throw new ChunkError('journal frame IDs do not match its values');
    }
    for (const last = index + length; index < last; index++) ids[index] = next++;
  }
  return end;
}

function readValues(view: DataView, start: number, values: Float64Array): number {
  let end = start + Math.ceil(values.length / 4);
  for (let index = 0; index < values.length; index++) {
    const form = (view.getUint8(start + (index >> 2)) >> ((index & 3) * 2)) & 3;
    values[index] = valueAt(view, end, form);
    end += VALUE_BYTES[form] as number;
  }
  return end;
}

function valueAt(view: DataView, at: number, form: number): number {
  if (form === SHORT) return view.getInt16(at, true) / 100;
  if (form === LONG) return view.getInt32(at, true) / 100;
  if (form === DOUBLE) return view.getFloat64(at, true);
  return view.getUint16(at + 4, true) * TWO_32 + view.getUint32(at, true);
}
