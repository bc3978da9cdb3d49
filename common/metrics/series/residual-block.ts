import {
  type BitReader,
  type BitWriter,
  ChunkError,
  type IndexRange,
  PLAIN_BITS,
  powerOfTwo,
  RICE_ESCAPE,
  type Truncated,
} from './bit-stream';
import { unzigzag, zigzag } from './zigzag';

/** A block's six-bit code is a Rice parameter or one of the values below. */
const CODE_BITS = 6;
const ALL_ZERO = 63;
const RANGE = 62;

/** Encodes a range of integer residuals with |r| < 2^52 in the shortest code. */
export function encodeBlock(writer: BitWriter, residuals: Float64Array, places: IndexRange): void {
  const { least, most, sum } = extentOf(residuals, places);
  if (sum === 0) {
    writer.write(ALL_ZERO, CODE_BITS);
    return;
  }
  const codes = new Float64Array(places.end - places.start);
  for (let index = 0; index < codes.length; index++) {
    codes[index] = zigzag(residuals[places.start + index] as number);
  }
  const rice = bestParameter(codes, (2 * sum) / codes.length);
  const range = truncated(most - least + 1);
  const headerBits = bitLength(zigzag(least)) + range.bits + 8;
  const rangeCost = costOfRange(residuals, { ...places, least }, range) + headerBits;
  if (most - least < 2 ** 31 && rangeCost < rice.cost) {
    encodeRange(writer, residuals, { ...places, least }, range);
    return;
  }
  writer.write(rice.parameter, CODE_BITS);
  writer.writeRice(codes, rice.parameter);
}

function extentOf(residuals: Float64Array, { start, end }: IndexRange) {
  let least = Number.POSITIVE_INFINITY;
  let most = Number.NEGATIVE_INFINITY;
  let sum = 0;
  for (let index = start; index < end; index++) {
    const residual = residuals[index] as number;
    if (residual < least) least = residual;
    if (residual > most) most = residual;
    sum += Math.abs(residual);
  }
  return { least, most, sum };
}

function encodeRange(
  writer: BitWriter,
  residuals: Float64Array,
  { start, end, least }: Part,
  { size, bits, short }: Truncated,
): void {
  writer.write(RANGE, CODE_BITS);
  writer.writeVarint(zigzag(least));
  writer.writeVarint(size);
  for (let index = start; index < end; index++) {
    const distance = (residuals[index] as number) - least;
    if (distance < short) writer.write(distance, bits);
    else writer.write(distance + short, bits + 1);
  }
}

/**
 * Fills an index range of `target`.
 * @throws {ChunkError}
 */
export function decodeBlock(reader: BitReader, target: Float64Array, places: IndexRange): void {
  const code = reader.read(CODE_BITS);
  if (code === ALL_ZERO) target.fill(0, places.start, places.end);
  else if (code === RANGE) decodeRange(reader, target, places);
  else if (code <= PLAIN_BITS) reader.readSignedRice(target, places, code);
  else throw new ChunkError(`unknown block code ${code}`);
}

/** How many binary digits a whole number in [0, 2^53) has; 0 has none. */
export function bitLength(value: number): number {
  if (value < 2 ** 32) return 32 - Math.clz32(value);
  return 64 - Math.clz32(Math.floor(value / 2 ** 32));
}

/** Searches downwards from the mean's parameter, which outliers inflate. */
function bestParameter(codes: Float64Array, mean: number): { parameter: number; cost: number } {
  let parameter = bitLength(Math.floor(mean));
  let cost = costOfRice(codes, parameter);
  while (parameter > 0) {
    const lower = costOfRice(codes, parameter - 1);
    if (lower > cost) break;
    parameter -= 1;
    cost = lower;
  }
  return { parameter, cost };
}

function costOfRice(codes: Float64Array, parameter: number): number {
  const shrink = 2 ** -parameter;
  let bits = codes.length * (1 + parameter);
  for (let index = 0; index < codes.length; index++) {
    const quotient = Math.floor((codes[index] as number) * shrink);
    bits += quotient < RICE_ESCAPE ? quotient : RICE_ESCAPE + PLAIN_BITS - parameter;
  }
  return bits;
}

function truncated(size: number): Truncated {
  const bits = bitLength(size) - 1;
  return { size, bits, short: powerOfTwo(bits + 1) - size };
}

interface Part extends IndexRange {
  readonly least: number;
}

function costOfRange(
  residuals: Float64Array,
  { start, end, least }: Part,
  { bits, short }: Truncated,
): number {
  let cost = (end - start) * bits;
  for (let index = start; index < end; index++) {
    if ((residuals[index] as number) - least >= short) cost += 1;
  }
  return cost;
}

function decodeRange(reader: BitReader, target: Float64Array, places: IndexRange): void {
  const least = unzigzag(reader.readVarint());
  const range = truncated(reader.readVarint());
  if (range.size < 1 || range.size > 2 ** 31)
    throw new ChunkError(`invalid range size ${range.size}`);
  reader.readTruncated(target, places, range, least);
}
