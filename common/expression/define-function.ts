import type { Random } from '@/common/base/random';
import type { HostFacts } from './host-facts';
import type { Meter } from './limits';
import type { Regex } from './regex';
import type { ValueHistory } from './value-history';
import type { Dict, Value } from './values';

/** Parameter kinds and their TypeScript types. */
interface Kinds {
  any: Value;
  text: string;
  /** As a double. */
  number: number;
  integer: number;
  boolean: boolean;
  /** A list, a tuple or a set. */
  list: readonly Value[];
  dict: Dict;
}

export type ParameterKind = keyof Kinds;

export interface Parameter {
  readonly name: string;
  readonly kind: ParameterKind;
  readonly help: string;
  /** Without a default, the parameter is required. */
  readonly default?: string | number | boolean | null;
  /** Takes all further positional arguments, as a list. */
  readonly rest?: true;
}

type Given<P extends Parameter> = P extends { readonly rest: true }
  ? readonly Kinds[P['kind']][]
  : Kinds[P['kind']] | (P extends { readonly default: null } ? null : never);

export type ArgumentsOf<P extends readonly Parameter[]> = {
  readonly [Each in P[number] as Each['name']]: Given<Each>;
};

/** Context passed to a function with its arguments. */
export interface FunctionTools {
  readonly meter: Meter;
  readonly random: Random;
  /** Milliseconds since the epoch; the same during one evaluation. */
  readonly wallMs: number;
  readonly regex: Regex | undefined;
  /** Present only in a check on an agent. */
  readonly history?: ValueHistory | undefined;
}

/** Adds a timeout signal. */
export interface HostTools extends FunctionTools {
  readonly signal: AbortSignal;
}

interface FunctionHeader<P extends readonly Parameter[]> {
  readonly name: string;
  readonly group: FunctionGroup;
  /** One sentence for the CLI and dashboard. */
  readonly summary: string;
  readonly parameters: P;
  /** Describes the return value. */
  readonly returns: string;
  /** Expressions and the `repr` of their results. Tests run each example. */
  readonly examples: readonly (readonly [expression: string, result: string])[];
  /** Accepts missing arguments. Otherwise a missing argument makes the result missing. */
  readonly takesMissing?: true;
  /** Its result never changes while the agent runs, although it queries the host. */
  readonly isConstant?: true;
}

export const FUNCTION_GROUPS = [
  'basic',
  'string',
  'hash',
  'time',
  'random',
  'display',
  'logic',
  'filesystem',
  'system',
  'network',
  'package',
  'gossip',
  'hosting',
  /** Default group for pack functions. */
  'pack',
] as const;

export type FunctionGroup = (typeof FUNCTION_GROUPS)[number];

interface PureDefinition<P extends readonly Parameter[]> extends FunctionHeader<P> {
  readonly needs?: 'chance' | 'history';
  run(given: ArgumentsOf<P>, tools: FunctionTools): Value;
}

interface HostDefinition<P extends readonly Parameter[]> extends FunctionHeader<P> {
  readonly needs: 'host';
  /** Host query timeout. Default: 5,000. */
  readonly timeoutMs?: number | ((given: ArgumentsOf<P>) => number);
  ask(given: ArgumentsOf<P>, host: HostFacts, tools: HostTools): Promise<Value> | Value;
}

/** Validated arguments by name. */
export type Arguments = Readonly<Record<string, Value | readonly Value[]>>;

/**
 * A registered function. `chance`: non-deterministic. `host`: queries the host between runs of the
 * expression, so evaluation never blocks. `history`: reads the past values of a check.
 */
export interface ExpressionFunction extends FunctionHeader<readonly Parameter[]> {
  readonly needs?: 'chance' | 'history' | 'host';
  readonly timeoutMs?: number | ((given: Arguments) => number);
  run?(given: Arguments, tools: FunctionTools): Value;
  ask?(given: Arguments, host: HostFacts, tools: HostTools): Promise<Value> | Value;
}

/** Type-checks a definition, inferring the arguments of `run` and `ask` from its parameters. */
export function defineFunction<const P extends readonly Parameter[]>(
  definition: PureDefinition<P> | HostDefinition<P>,
): ExpressionFunction {
  return definition as unknown as ExpressionFunction;
}
