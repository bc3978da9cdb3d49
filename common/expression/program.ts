import { BindingError } from './bind-arguments';
import { compile, type Watch } from './compile';
import { ExpressionError, OperationError } from './errors';
import { type Explanation, explain } from './explain';
import { type EvaluationContext, Frame, type Run, Suspension } from './frame';
import type { HostFacts } from './host-facts';
import { LIMITS, Meter } from './limits';
import { type Language, parse } from './parser';
import { queryHost } from './query-host';
import { requirePaths } from './require-paths';
import { childrenOf, type Node } from './syntax';
import { Missing, QueryTimeout, type Value } from './values';

/** A compiled, reusable expression. */
export interface Program {
  readonly text: string;
  readonly tree: Node;
  /** Whether it queries the host and therefore needs `resolve`. */
  readonly needsHost: boolean;
  /**
   * Evaluates synchronously. Host queries yield missing values.
   * @throws {ExpressionError} with the position
   */
  evaluate(around: EvaluationContext): Value;
  /**
   * Like `evaluate`, with asynchronous host queries.
   * @throws {ExpressionError}
   */
  resolve(around: EvaluationContext): Promise<Value>;
  /** Like `resolve`, with a trace of each subexpression. Errors are returned in the explanation. */
  explain(around: EvaluationContext): Promise<Explanation>;
}

/**
 * Parses and compiles an expression.
 * @throws {ExpressionError} with the position and expected input
 */
export function createProgram(text: string, language: Language): Program {
  const tree = parse(text, language);
  requirePaths(text, tree, language);
  const run = compileTree(text, tree);
  const needsHost = calls(tree, 'host');
  const evaluate = (around: EvaluationContext): Value => {
    const alone = needsHost ? { ...around, host: undefined } : around;
    const frame = new Frame(alone, tree);
    try {
      return run(frame);
    } catch (error) {
      throw withLocation(text, frame, error);
    }
  };
  return {
    text,
    tree,
    needsHost,
    evaluate,
    resolve: needsHost
      ? (around) => runTree({ text, tree, run }, around)
      : async (around) => evaluate(around),
    async explain(around) {
      const { run: watched, trace } = watchedRun(tree);
      try {
        const value = await runTree({ text, tree, run: watched, trace }, around);
        return explain({ text, tree, trace, value }, around);
      } catch (error) {
        if (!(error instanceof ExpressionError)) throw error;
        return explain({ text, tree, trace, error }, around);
      }
    },
  };
}

/** @throws {ExpressionError} if a call does not match its signature */
export function compileTree(text: string, tree: Node, watch?: Watch): Run {
  try {
    return compile(tree, watch);
  } catch (error) {
    if (!(error instanceof BindingError)) throw error;
    throw new ExpressionError(text, error.span, error.message);
  }
}

function watchedRun(tree: Node): { readonly run: Run; readonly trace: Map<Node, Value> } {
  const trace = new Map<Node, Value>();
  const run = compile(tree, (node, inner) => (frame) => {
    const value = inner(frame);
    trace.set(node, value);
    return value;
  });
  return { run, trace };
}

function calls(node: Node, needs: 'host' | 'history'): boolean {
  const isCall = node.kind === 'call' && node.function.needs === needs;
  return isCall || childrenOf(node).some((child) => calls(child, needs));
}

/** Whether it compares a value with its past, which only a running check has. */
export function usesHistory({ tree }: Pick<Program, 'tree'>): boolean {
  return calls(tree, 'history');
}

interface Running {
  readonly text: string;
  readonly tree: Node;
  readonly run: Run;
  readonly trace?: Map<Node, Value>;
}

function runTree({ text, tree, run, trace }: Running, around: EvaluationContext): Promise<Value> {
  const makeFrame = (memory: FrameMemory) => {
    trace?.clear();
    return new Frame(around, tree, memory);
  };
  return runToEnd({ text, meter: new Meter(), makeFrame, run }, around);
}

type FrameMemory = Required<Pick<Frame, 'meter'>> & { readonly answers: Map<string, Value> };

/** An evaluation that may be rerun to resolve host queries. */
export interface HostQuerier<Result> {
  readonly text: string;
  /** Shared by all runs. */
  readonly meter: Meter;
  readonly makeFrame: (memory: FrameMemory) => Frame;
  readonly run: (frame: Frame) => Result;
}

/**
 * Reruns until all host queries are resolved. A run suspends at an unresolved query, and the next
 * run uses its result. Short-circuited queries never execute, each query has one result per
 * evaluation, and slow I/O does not block.
 * @throws {ExpressionError}
 */
export async function runToEnd<Result>(
  { text, meter, makeFrame, run }: HostQuerier<Result>,
  around: EvaluationContext,
): Promise<Result> {
  const answers = new Map<string, Value>();
  const endMs = around.clock.nowMs() + LIMITS.hostMs;
  for (let asked = 0; ; asked++) {
    const frame = makeFrame({ meter, answers });
    try {
      return run(frame);
    } catch (error) {
      if (!(error instanceof Suspension)) throw withLocation(text, frame, error);
      const { query } = error;
      answers.set(query.key, await answerTo(query, { text, frame, around, asked, endMs }));
    }
  }
}

interface Asking {
  readonly text: string;
  readonly frame: Frame;
  readonly around: EvaluationContext;
  readonly asked: number;
  readonly endMs: number;
}

async function answerTo(
  query: Suspension['query'],
  { text, frame, around, asked, endMs }: Asking,
): Promise<Value> {
  const { host } = around;
  const name = query.function.name;
  if (host === undefined)
    return new Missing(`${name} requires host access and can only run on an agent`);
  if (asked >= LIMITS.hostCalls) {
    throw new ExpressionError(
      text,
      frame.at,
      `the expression makes more than ${LIMITS.hostCalls} host queries.`,
    );
  }
  if (around.clock.nowMs() >= endMs) {
    return new QueryTimeout(`${name} was skipped: earlier host queries took too long`);
  }
  try {
    return await queryHost(query, { ...around, host: host satisfies HostFacts }, frame.meter);
  } catch (error) {
    throw withLocation(text, frame, error);
  }
}

/**
 * Adds the source position to an operation error. Stack overflows also count as expression errors.
 */
export function withLocation(text: string, frame: Frame, error: unknown): unknown {
  if (error instanceof OperationError) {
    return new ExpressionError(text, frame.at, error.message, { cause: error });
  }
  if (!(error instanceof RangeError)) return error;
  return new ExpressionError(text, frame.at, 'the expression is too large to evaluate.', {
    cause: error,
  });
}
