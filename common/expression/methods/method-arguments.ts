import { OperationError } from '../errors';
import type { Meter } from '../limits';
import { isTrue, kindOf, plainOf, type Value } from '../values';

/** Positional access to a method's arguments. */
export class MethodArguments {
  readonly positional: readonly Value[];
  readonly named: ReadonlyMap<string, Value>;
  readonly meter: Meter;

  constructor(positional: readonly Value[], named: ReadonlyMap<string, Value>, meter: Meter) {
    this.positional = positional;
    this.named = named;
    this.meter = meter;
  }

  /** @throws {OperationError} for a wrong argument count or any keyword argument */
  count(countMin: number, countMax: number): this {
    const { length } = this.positional;
    if (this.named.size > 0) throw new OperationError('this method takes no keyword arguments.');
    if (length >= countMin && length <= countMax) return this;
    const expected = countMin === countMax ? countMin : `${countMin} to ${countMax}`;
    throw new OperationError(`this method takes ${expected} arguments, found ${length}.`);
  }

  value(at: number): Value {
    return this.positional[at] ?? null;
  }

  text(at: number): string {
    const value = this.value(at);
    if (typeof value === 'string') return value;
    throw new OperationError(`argument ${at + 1} must be a string, found ${kindOf(value)}.`);
  }

  /** `undefined` when it is None or not given. */
  optionalText(at: number): string | undefined {
    return this.value(at) === null ? undefined : this.text(at);
  }

  integer(at: number, otherwise: number): number {
    const value = plainOf(this.value(at));
    if (value === null) return otherwise;
    if (typeof value === 'number' && Number.isInteger(value)) return value;
    throw new OperationError(`argument ${at + 1} must be an integer, found ${kindOf(value)}.`);
  }

  isTrue(at: number): boolean {
    return isTrue(this.value(at));
  }
}

export type Methods<Receiver> = Readonly<
  Record<string, (receiver: Receiver, given: MethodArguments) => Value>
>;
