import type { Json } from '@/common/base/json';
import type {
  ArgumentsOf,
  ExpressionFunction,
  FunctionGroup,
  Parameter,
  ParameterKind,
} from './define-function';
import { OperationError } from './errors';
import { fromJson, toJson } from './json';
import type { Meter } from './limits';
import { Missing, type Value } from './values';

/** Context passed to a pack function with its arguments. */
export interface PackFunctionTools {
  /** Milliseconds since the epoch; the same during one evaluation. */
  readonly wallMs: number;
  /** In [0, 1), like `Math.random`. */
  random(): number;
}

export interface PackAskTools extends PackFunctionTools {
  /** Aborts on timeout. */
  readonly signal: AbortSignal;
}

/** Arguments converted to plain data. */
type PlainArguments<P extends readonly Parameter[]> = {
  readonly [Name in keyof ArgumentsOf<P>]: ArgumentsOf<P>[Name] extends string | number | boolean
    ? ArgumentsOf<P>[Name]
    : Json;
};

interface Header<P extends readonly Parameter[]> {
  /** Must match the file name. */
  readonly name: string;
  /** Default: `pack`. */
  readonly group?: FunctionGroup;
  /** One sentence for the CLI and dashboard. */
  readonly summary: string;
  readonly parameters: P;
  /** Describes the return value. */
  readonly returns: string;
  /** Expressions and the `repr` of their results. */
  readonly examples?: readonly (readonly [expression: string, result: string])[];
}

/**
 * An expression function from a pack, on plain data. `undefined` means missing. An exception from
 * `run` is an expression error; one from the asynchronous `ask` is the reason for a missing value.
 */
export type PackFunction<P extends readonly Parameter[] = readonly Parameter[]> = Header<P> &
  (
    | { run(given: PlainArguments<P>, tools: PackFunctionTools): unknown }
    | {
        ask(given: PlainArguments<P>, tools: PackAskTools): unknown;
        /** Default: 5,000. */
        readonly timeoutMs?: number;
      }
  );

/** Type-checks a pack function's definition. */
export function definePackFunction<const P extends readonly Parameter[]>(
  definition: PackFunction<P>,
): PackFunction<P> {
  return definition;
}

/** Adapts a pack function to the internal representation. */
export function fromPack(definition: PackFunction): ExpressionFunction {
  const { name, group = 'pack', summary, parameters, returns, examples = [] } = definition;
  const header = { name, group, summary, parameters, returns, examples };
  const plain = (given: Readonly<Record<string, unknown>>, meter: Meter) =>
    Object.fromEntries(
      parameters.map((parameter) => [parameter.name, plainOf(parameter, given, meter)]),
    ) as never;
  if ('ask' in definition) {
    return {
      ...header,
      needs: 'host',
      ...(definition.timeoutMs === undefined ? {} : { timeoutMs: definition.timeoutMs }),
      async ask(given, _host, { meter, random, wallMs, signal }) {
        const tools = { wallMs, random: () => random.next(), signal };
        return resultOf(name, await definition.ask(plain(given, meter), tools));
      },
    };
  }
  return {
    ...header,
    needs: 'chance',
    run(given, { meter, random, wallMs }) {
      const tools = { wallMs, random: () => random.next() };
      try {
        return resultOf(name, definition.run(plain(given, meter), tools));
      } catch (error) {
        if (error instanceof OperationError || error instanceof RangeError) throw error;
        throw new OperationError(
          `${name}: ${error instanceof Error ? error.message : String(error)}`,
        );
      }
    },
  };
}

const AS_IT_IS: readonly ParameterKind[] = ['text', 'number', 'integer', 'boolean'];

function plainOf(
  { name, kind, rest }: Parameter,
  given: Readonly<Record<string, unknown>>,
  meter: Meter,
): unknown {
  const value = given[name];
  return AS_IT_IS.includes(kind) && rest !== true ? value : toJson(value as Value, meter);
}

const DEPTH_MAX = 32;
const ITEMS_MAX = 100_000;

function resultOf(name: string, result: unknown): Value {
  if (result === undefined) return new Missing(`${name} returned no value`);
  let items = 0;
  const check = (part: unknown, depth: number): Json => {
    items += 1;
    if (depth > DEPTH_MAX || items > ITEMS_MAX)
      throw new OperationError(`${name} returned too much data.`);
    if (part === null || ['string', 'number', 'boolean'].includes(typeof part)) {
      return part as Json;
    }
    if (Array.isArray(part)) return part.map((item) => check(item, depth + 1));
    if (typeof part === 'object' && isPlain(part)) {
      const entries = Object.entries(part);
      return Object.fromEntries(entries.map(([key, item]) => [key, check(item, depth + 1)]));
    }
    throw new OperationError(
      `${name} returned a ${typeof part}, which cannot be serialised as JSON.`,
    );
  };
  return fromJson(check(result, 0));
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || prototype === Object.prototype;
}
