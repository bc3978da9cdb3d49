import { OperationError } from './errors';
import { LIMITS } from './limits';
import { Numeral, type Value, WholeFloat } from './values';

/** An int or float. */
export type Numeric = number | bigint | WholeFloat;

/** @returns `undefined` for non-numbers; booleans are numeric, as in Python */
export function numericOf(value: Value): Numeric | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (value instanceof Numeral) return value.number;
  return value instanceof WholeFloat ? value : undefined;
}

export function isInt(value: Numeric): value is number | bigint {
  return typeof value === 'bigint' || (typeof value === 'number' && isIntNumber(value));
}

/** Whether a plain number is an int: whole, exact, and not the float -0.0. */
export function isIntNumber(value: number): boolean {
  return Number.isSafeInteger(value) && !Object.is(value, -0);
}

/**
 * The nearest double.
 * @throws {OperationError} if an int overflows
 */
export function toDouble(value: Numeric): number {
  if (typeof value === 'number') return value;
  if (value instanceof WholeFloat) return value.number;
  const double = Number(value);
  if (!Number.isFinite(double))
    throw new OperationError('the integer is too large to convert to a float.');
  return double;
}

/** Creates a float value. */
export function float(double: number): Numeric {
  return Number.isSafeInteger(double) ? new WholeFloat(double) : double;
}

/**
 * Creates an int value.
 * @throws {OperationError} if too large
 */
export function int(value: bigint): number | bigint {
  if (value >= BigInt(Number.MIN_SAFE_INTEGER) && value <= BigInt(Number.MAX_SAFE_INTEGER)) {
    return Number(value);
  }
  if (value > INT_MAX || value < -INT_MAX) throw tooLarge();
  return value;
}

const INT_MAX = 2n ** BigInt(LIMITS.integerBits);

export function tooLarge(): OperationError {
  return new OperationError(`the integer would have more than ${LIMITS.integerBits} bits.`);
}

/**
 * Converts an integral double to an int.
 * @throws {OperationError} if not finite
 */
export function intOf(double: number): number | bigint {
  if (!Number.isFinite(double)) throw new OperationError(`cannot convert ${double} to an integer.`);
  return int(BigInt(double));
}

/**
 * Parses a numeric string, such as `42`, `-1.5` or `1e3`.
 * @returns `undefined` if invalid
 */
export function parseNumeric(text: string): Numeric | undefined {
  const trimmed = text.trim().replace(/(?<=\d)_(?=\d)/g, '');
  if (/^[+-]?\d{1,1000}$/.test(trimmed)) return int(BigInt(trimmed.replace(/^\+/, '')));
  const form = /^[+-]?(?:\d{1,400}\.?\d{0,400}|\.\d{1,400})(?:[eE][+-]?\d{1,4})?$/;
  if (form.test(trimmed)) return float(Number(trimmed));
  const [, sign, word] = /^([+-]?)(inf|infinity|nan)$/i.exec(trimmed) ?? [];
  if (word === undefined) return undefined;
  if (word.toLowerCase() === 'nan') return Number.NaN;
  return sign === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}
