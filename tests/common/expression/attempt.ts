import { ExpressionError } from '@/common/expression/errors';
import { toJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import { createProgram } from '@/common/expression/program';
import type { Value } from '@/common/expression/values';
import { LANGUAGE, surroundings } from './evaluator';

export interface Attempt {
  readonly kind: 'value' | 'refused';
  /** CPU time, which excludes other processes. */
  readonly ms: number;
}

const around = surroundings({
  collector: { memory: { phys_used: 94.2, list: [1, 'a'] } },
  parameters: { b: 3 },
});

/** Every prototype that a sandbox escape would use or pollute. */
const PROTOTYPES = [Object, Array, Function, String, Number, Boolean, Map, Set, Promise, RegExp];
const before = PROTOTYPES.map(({ prototype }) => Reflect.ownKeys(prototype).length);

/**
 * Evaluates an input.
 * @throws {Error} on an escape: any outcome but a value or an error message
 */
export function attempt(input: string): Attempt {
  const start = process.cpuUsage();
  const kind = outcomeOf(input);
  const { user, system } = process.cpuUsage(start);
  const ms = (user + system) / 1_000;
  const after = PROTOTYPES.map(({ prototype }) => Reflect.ownKeys(prototype).length);
  if (after.some((count, at) => count !== before[at])) {
    throw new Error(`a prototype was changed by ${input.slice(0, 200)}`);
  }
  return { kind, ms };
}

function outcomeOf(input: string): Attempt['kind'] {
  try {
    checkValue(createProgram(input, LANGUAGE).evaluate(around), input);
    return 'value';
  } catch (error) {
    if (error instanceof ExpressionError) return 'refused';
    throw new Error(`an escape by ${JSON.stringify(input.slice(0, 200))}`, { cause: error });
  }
}

/** Checks that a value contains only supported types; one too large to inspect is bounded too. */
function checkValue(value: Value, input: string): void {
  if (typeof value === 'function' || value === undefined || typeof value === 'symbol') {
    throw new Error(`${typeof value} came out of ${input.slice(0, 200)}`);
  }
  try {
    JSON.stringify(toJson(value, new Meter()));
  } catch (error) {
    if (!(error instanceof Error) || !/steps|characters/.test(error.message)) throw error;
  }
}

/** The inputs, slowest first. Slow ones are measured again, since garbage collection counts too. */
export function slowest(
  inputs: readonly string[],
): { readonly input: string; readonly ms: number }[] {
  return inputs
    .map((input) => ({ input: input.slice(0, 120), whole: input, ms: attempt(input).ms }))
    .filter(({ ms }) => ms > 10)
    .map(({ input, whole, ms }) => ({
      input,
      ms: Math.min(ms, attempt(whole).ms, attempt(whole).ms),
    }))
    .sort((left, right) => right.ms - left.ms);
}
