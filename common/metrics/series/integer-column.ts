import { type BitReader, type BitWriter, ChunkError } from './bit-stream';
import { bitLength, decodeBlock, encodeBlock } from './residual-block';
import { unzigzag, zigzag } from './zigzag';

/**
 * Integer column encoding. More regular data compresses better:
 *
 *     x  =  first + divisor · y           divisor: GCD of the differences from the first value
 *     y  →  y, Δy or ΔΔy                  whichever is smallest: noise, walks and gauges, counters
 *        →  blocks of 128, each in the shorter of two codes:
 *           rice     zigzag, then Golomb-Rice (1979): for residuals that are mostly small
 *           range    distance from the block's minimum, in truncated binary: for even spreads
 *
 * Constant and linear columns need no blocks.
 */

/** Differences from the first must stay below this, so that a zigzagged ΔΔ fits in 53 bits. */
const SPREAD = 2 ** 50;
const BLOCK = 128;
const ORDER_BITS = 2;
/** Code for order 2 with all residuals zero except the first. */
const STEADY = 3;

/** Whether `encodeIntegers` takes this column: safe integers within 2^50; −0 would come back as 0. */
export function isEncodable(column: Float64Array): boolean {
  const first = column[0] ?? 0;
  for (const value of column) {
    if (!Number.isSafeInteger(value) || Math.abs(value - first) >= SPREAD) return false;
  }
  return true;
}

/** @param column at least one number, for which `isEncodable` holds. */
export function encodeIntegers(writer: BitWriter, column: Float64Array): void {
  const first = column[0] ?? 0;
  writer.write(first < 0 ? 1 : 0, 1);
  writer.writeVarint(Math.abs(first));
  const divisor = sharedDivisor(column, first);
  writer.writeVarint(divisor);
  if (divisor === 0) return;

  const residuals = new Float64Array(column.length - 1);
  for (let index = 0; index < residuals.length; index++) {
    residuals[index] = ((column[index + 1] as number) - first) / divisor;
  }
  const order = bestOrder(residuals);
  for (let pass = 0; pass < order; pass++) differentiate(residuals);
  const steady = order === 2 && isZero(residuals);
  writer.write(steady ? STEADY : order, ORDER_BITS);
  writer.writeVarint(zigzag(residuals[0] as number));
  if (steady) return;
  for (let start = 1; start < residuals.length; start += BLOCK) {
    encodeBlock(writer, residuals, { start, end: Math.min(start + BLOCK, residuals.length) });
  }
}

/**
 * Fills `column`, which the caller must size.
 * @param power divides each value, which saves a pass for decimals
 * @throws {ChunkError}
 */
export function decodeIntegers(reader: BitReader, column: Float64Array, power = 1): void {
  const negative = reader.read(1) === 1;
  const size = reader.readVarint();
  const first = negative ? -size : size;
  const divisor = reader.readVarint();
  column[0] = first / power;
  if (divisor === 0) {
    column.fill(first / power);
    return;
  }
  const code = reader.read(ORDER_BITS);
  const { length } = column;
  if (length === 1) throw new ChunkError('unexpected divisor for a single value');
  column[1] = unzigzag(reader.readVarint());
  if (code === STEADY) column.fill(0, 2);
  for (let start = 2; code !== STEADY && start < length; start += BLOCK) {
    decodeBlock(reader, column, { start, end: Math.min(start + BLOCK, length) });
  }
  if (code >= 2) accumulate(column);
  if (code === 0) scale(column, first, divisor, power);
  else accumulateAndScale(column, first, divisor, power);
}

function scale(column: Float64Array, first: number, divisor: number, power: number): void {
  for (let index = 1; index < column.length; index++) {
    column[index] = (first + divisor * (column[index] as number)) / power;
  }
}

/** One pass instead of two, since this is a query hot path. */
function accumulateAndScale(
  column: Float64Array,
  first: number,
  divisor: number,
  power: number,
): void {
  let sum = 0;
  for (let index = 1; index < column.length; index++) {
    sum += column[index] as number;
    column[index] = (first + divisor * sum) / power;
  }
}

/** The GCD of all differences from the first value; 0 if all are equal. */
function sharedDivisor(column: Float64Array, first: number): number {
  let divisor = 0;
  for (const value of column) {
    if (divisor === 1) return 1;
    const difference = Math.abs(value - first);
    if (divisor === 0) divisor = difference;
    else if (remainder(difference, divisor) !== 0) divisor = greatestCommon(divisor, difference);
  }
  return divisor;
}

function greatestCommon(a: number, b: number): number {
  return b === 0 ? a : greatestCommon(b, a % b);
}

/** Like `%`, but ten times faster for 32-bit integers. */
function remainder(value: number, divisor: number): number {
  return value < 2 ** 31 && divisor < 2 ** 31 ? (value | 0) % (divisor | 0) : value % divisor;
}

/** The differencing order that minimises residual bits. */
function bestOrder(scaled: Float64Array): number {
  const count = scaled.length - 1;
  let sum = 0;
  for (let index = 1; index <= count; index++) sum += scaled[index] as number;
  const means = [sum, (scaled[count] as number) - (scaled[0] as number)];
  const [mean0 = 0, mean1 = 0] = means.map((total) => Math.round(total / count));
  let [bits0, bits1, bits2] = [0, 0, 0];
  let before = scaled[0] as number;
  let stepBefore = before;
  for (let index = 1; index <= count; index++) {
    const value = scaled[index] as number;
    const step = value - before;
    bits0 += bitLength(Math.abs(value - mean0));
    bits1 += bitLength(Math.abs(step - mean1));
    bits2 += bitLength(Math.abs(step - stepBefore));
    before = value;
    stepBefore = step;
  }
  if (bits2 <= bits1 && bits2 <= bits0) return 2;
  return bits1 <= bits0 ? 1 : 0;
}

function isZero(residuals: Float64Array): boolean {
  for (let index = 1; index < residuals.length; index++) if (residuals[index] !== 0) return false;
  return true;
}

/** Takes differences in place, keeping the first value. */
function differentiate(values: Float64Array): void {
  for (let index = values.length - 1; index > 0; index--) {
    values[index] = (values[index] as number) - (values[index - 1] as number);
  }
}

/** Inverse of `differentiate`, skipping the first item, which is not a residual. */
function accumulate(column: Float64Array): void {
  let sum = 0;
  for (let index = 1; index < column.length; index++) {
    sum += column[index] as number;
    column[index] = sum;
  }
}
