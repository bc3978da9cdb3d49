import type { EvaluationContext } from './frame';
import type { Program } from './program';
import { isTrue, Missing, type QueryTimeout, type Value } from './values';

/** Remembers the first timed-out query that `is_missing()` or a default has replaced. */
export class ReplacedTimeout {
  first: QueryTimeout | undefined;

  watch(around: EvaluationContext): EvaluationContext {
    return {
      ...around,
      onReplacedTimeout: (timeout) => {
        this.first ??= timeout;
      },
    };
  }
}

/**
 * Resolves a condition. A timeout says nothing about the host, so it cannot lead to the outcome
 * that hides a problem. The timeout itself is returned instead.
 * @param hiding the outcome that hides a problem: false for `if`, true for `healthy_if`
 * @throws {ExpressionError}
 */
export async function resolveCondition(
  condition: Program,
  around: EvaluationContext,
  hiding: boolean,
): Promise<Value> {
  const replaced = new ReplacedTimeout();
  const value = await condition.resolve(replaced.watch(around));
  const isHiding = !(value instanceof Missing) && isTrue(value) === hiding;
  return isHiding ? (replaced.first ?? value) : value;
}
