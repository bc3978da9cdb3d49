import type { Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';
import type { Arguments, ExpressionFunction, FunctionTools } from './define-function';
import type { HostFacts } from './host-facts';
import { Meter } from './limits';
import type { Regex } from './regex';
import type { Scope } from './scope';
import type { Node } from './syntax';
import type { ValueHistory } from './value-history';
import { Missing, QueryTimeout, type Value } from './values';

export interface EvaluationContext {
  readonly scope: Scope;
  readonly clock: Clock;
  readonly random: Random;
  readonly regex?: Regex | undefined;
  /** If absent, host functions return missing values. */
  readonly host?: HostFacts | undefined;
  readonly history?: ValueHistory | undefined;
  /** Called when `is_missing()` or a default replaces a query that timed out. */
  readonly onReplacedTimeout?: (timeout: QueryTimeout) => void;
}

/** A compiled expression. */
export type Run = (frame: Frame) => Value;

/** Compiles a node. */
export type Compile = (node: Node) => Run;

/** A host query that evaluation must wait for. */
export interface HostQuery {
  readonly key: string;
  readonly function: ExpressionFunction;
  readonly given: Arguments;
}

/**
 * Thrown to abort a run that needs a host query. The next run has the result.
 * It is no Error, whose stack trace would cost more than most queries.
 */
export class Suspension {
  readonly query: HostQuery;

  constructor(query: HostQuery) {
    this.query = query;
  }
}

/** One run of an expression. */
export class Frame implements FunctionTools {
  readonly scope: Scope;
  readonly meter: Meter;
  readonly around: EvaluationContext;
  /** The node being evaluated, for error positions. */
  at: Node;
  /** Results cached from earlier runs of this evaluation; absent for a single run. */
  readonly answers: Map<string, Value> | undefined;
  /** Each node's value, present only when explaining. */
  readonly trace: Map<Node, Value> | undefined;
  #wallMs: number | undefined;

  constructor(
    around: EvaluationContext,
    tree: Node,
    memory: {
      readonly meter?: Meter;
      readonly answers?: Map<string, Value>;
      readonly trace?: Map<Node, Value>;
    } = {},
  ) {
    this.around = around;
    this.scope = around.scope;
    this.at = tree;
    this.meter = memory.meter ?? new Meter();
    this.answers = memory.answers;
    this.trace = memory.trace;
  }

  get random(): Random {
    return this.around.random;
  }

  get regex(): Regex | undefined {
    return this.around.regex;
  }

  get history(): ValueHistory | undefined {
    return this.around.history;
  }

  get wallMs(): number {
    this.#wallMs ??= this.around.clock.wallMs();
    return this.#wallMs;
  }

  /** Reports that evaluation continues although `value` may be missing. */
  noteReplaced(value: Value): void {
    if (value instanceof QueryTimeout) this.around.onReplacedTimeout?.(value);
  }
}

/** All values, or the first that is missing: no container ever holds a missing value. */
export function evaluateAll(runs: readonly Run[], frame: Frame): Value[] | Missing {
  const values: Value[] = [];
  let missing: Missing | undefined;
  for (const run of runs) {
    const value = run(frame);
    if (value instanceof Missing) missing ??= value;
    values.push(value);
  }
  return missing ?? values;
}
