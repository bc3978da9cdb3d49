import type { Json } from '@/common/base/json';
import { redactCredentials } from '@/common/base/redact';
import { type ExpressionError, OperationError } from './errors';
import type { EvaluationContext } from './frame';
import { toJson } from './json';
import { Meter } from './limits';
import { pathText } from './path';
import { quoted, reprOf } from './show';
import { childrenOf, type Node, type ReferenceNode } from './syntax';
import { isTrue, Missing, type Value } from './values';

/** A serialisable evaluation trace of an expression. */
export interface Explanation {
  readonly text: string;
  /** The result. `failed` includes the error and `missing` the reason. */
  readonly outcome: Outcome;
  readonly root: ExplainedNode;
}

export interface ExplainedNode {
  readonly kind: Node['kind'];
  /** Source text and position in the expression. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
  readonly outcome: Outcome;
  /** Source of a reference's value. */
  readonly origin?: ExplainedOrigin;
  /** Empty for a constant. */
  readonly children: readonly ExplainedNode[];
}

export type Outcome =
  | {
      readonly is: 'value';
      readonly value: Json;
      /** The value's `repr`, truncated if long. */
      readonly shown: string;
      readonly isTrue: boolean;
    }
  | { readonly is: 'missing'; readonly reason: string }
  /** Skipped by short-circuit evaluation. */
  | { readonly is: 'skipped' }
  /** `isBelow`: the failure came from a subexpression. */
  | { readonly is: 'failed'; readonly sentence: string; readonly isBelow: boolean };

export interface ExplainedOrigin {
  /** The alternative path that was found. */
  readonly path: string;
  readonly source: string;
  readonly atMs: number | null;
  readonly ageMs: number | null;
  readonly pack: string | null;
  readonly level: string | null;
  readonly unit: string | null;
}

const SHOWN_LENGTH = 200;

interface Traced {
  readonly text: string;
  readonly tree: Node;
  readonly trace: ReadonlyMap<Node, Value>;
  readonly value?: Value;
  readonly error?: ExpressionError;
}

export function explain(traced: Traced, around: EvaluationContext): Explanation {
  const { text, tree, error } = traced;
  const describe = (node: Node): ExplainedNode => {
    const origin = node.kind === 'reference' ? originOf(node, around) : undefined;
    return {
      kind: node.kind,
      text: text.slice(node.start, node.end),
      start: node.start,
      end: node.end,
      outcome: outcomeOf(node, traced),
      ...(origin === undefined ? {} : { origin }),
      children: childrenOf(node).filter(needsExplanation).map(describe),
    };
  };
  const root = describe(tree);
  const outcome: Outcome =
    error === undefined ? root.outcome : { is: 'failed', sentence: error.sentence, isBelow: false };
  return { text, outcome, root };
}

/** Constants need no explanation. */
function needsExplanation({ kind }: Node): boolean {
  return kind !== 'literal';
}

function outcomeOf(node: Node, { tree, trace, value, error }: Traced): Outcome {
  const found = node === tree ? value : trace.get(node);
  if (found !== undefined) return valueOutcome(found);
  const { start, end } = error?.span ?? { start: -1, end: -1 };
  if (error === undefined || start < node.start || end > node.end) return { is: 'skipped' };
  const isBelow = start !== node.start || end !== node.end;
  return { is: 'failed', sentence: error.sentence, isBelow };
}

function valueOutcome(value: Value): Outcome {
  if (value instanceof Missing) return { is: 'missing', reason: value.reason };
  return { is: 'value', value: jsonOf(value), shown: shownOf(value), isTrue: isTrue(value) };
}

/** Display text, truncated if long. */
function shownOf(value: Value): string {
  const text =
    typeof value === 'string'
      ? quoted(value.slice(0, SHOWN_LENGTH))
      : redactCredentials(written(value).slice(0, 4_096));
  return text.length <= SHOWN_LENGTH ? text : `${text.slice(0, SHOWN_LENGTH - 1)}…`;
}

function written(value: Value): string {
  return bounded(value, reprOf, 'too large to display');
}

function jsonOf(value: Value): Json {
  return bounded(value, toJson, null);
}

function bounded<Result, Otherwise>(
  value: Value,
  write: (value: Value, meter: Meter) => Result,
  otherwise: Otherwise,
): Result | Otherwise {
  try {
    return write(value, new Meter());
  } catch (error) {
    if (error instanceof OperationError) return otherwise;
    throw error;
  }
}

function originOf(
  { paths }: ReferenceNode,
  { scope, clock }: EvaluationContext,
): ExplainedOrigin | undefined {
  const path = paths.find((each) => !(scope.lookup(each) instanceof Missing));
  const origin = path === undefined ? undefined : scope.origin(path);
  if (path === undefined || origin === undefined) return undefined;
  const { source, atMs = null, pack = null, level = null, unit = null } = origin;
  const ageMs = atMs === null ? null : Math.max(0, clock.wallMs() - atMs);
  return { path: pathText(path), source, atMs, ageMs, pack, level, unit };
}
