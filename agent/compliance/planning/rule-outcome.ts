import { printableText } from '@/agent/platform/lossless-text';
import { AppError } from '@/common/base/errors';
import type { RuleResult } from '@/common/compliance/compliance';
import type { HoldCode } from '@/common/compliance/convergence';
import { ExpressionError, OperationError } from '@/common/expression/errors';

/** A run's result, without the rule's metadata. */
export type RuleOutcome = Pick<
  RuleResult,
  'state' | 'reason' | 'differences' | 'changes' | 'hold' | 'secrets'
>;

/** Why a change is not made now. */
export interface Hold {
  readonly code: HoldCode;
  readonly reason: string;
  /** The rule's state meanwhile, unless the code implies it. */
  readonly state?: RuleOutcome['state'];
}

export function outcome(state: RuleOutcome['state'], reason = ''): RuleOutcome {
  return { state, reason, differences: [], changes: [] };
}

/** An expression needs hosts or members of a service that are not available yet. */
export class DependencyError extends OperationError {}

/** The outcome of an expected failure. Other errors are thrown again. */
export function failedOutcome(error: unknown): RuleOutcome {
  const failed = outcome('error', failureText(error));
  const isDependent = error instanceof ExpressionError && error.cause instanceof DependencyError;
  return isDependent ? { ...failed, hold: 'dependency' } : failed;
}

export function isFailure(code: HoldCode | undefined): boolean {
  return code === 'failed' || code === 'dependency';
}

/** The text of an expected failure. Other errors are thrown again. */
export function failureText(error: unknown): string {
  if (error instanceof ExpressionError) return error.sentence;
  if (AppError.is(error)) return printableText(error.message);
  throw error;
}
