import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import type { HostTools } from './define-function';
import { BlockedQueryError, OperationError, PrivateFileError } from './errors';
import type { EvaluationContext, HostQuery } from './frame';
import type { HostFacts } from './host-facts';
import { LIMITS, type Meter } from './limits';
import { Missing, QueryTimeout, Refusal, type Value } from './values';

const TIMEOUT_MS = 5_000;

/**
 * Runs an expression's host query. A timeout or unknown result is a missing value with a reason.
 * @throws {OperationError} for an invalid query
 */
export async function queryHost(
  { function: called, given }: HostQuery,
  around: EvaluationContext & { readonly host: HostFacts },
  meter: Meter,
): Promise<Value> {
  const { name, timeoutMs = TIMEOUT_MS, ask } = called;
  if (ask === undefined) throw new OperationError(`${name} has no host query.`);
  const wantedMs = typeof timeoutMs === 'function' ? timeoutMs(given) : timeoutMs;
  const limitMs = Math.min(wantedMs, LIMITS.hostMs);
  const control = new AbortController();
  const { random, regex, clock, host } = around;
  const tools: HostTools = {
    ...{ meter, random, regex, wallMs: clock.wallMs() },
    // Most queries return at once, and need neither a signal nor a timer.
    get signal() {
      return control.signal;
    },
  };
  try {
    const answer = ask(given, host, tools);
    if (!(answer instanceof Promise)) return answer;
    return await withinTime(answer, { clock, limitMs, name, control });
  } catch (error) {
    if (error instanceof OperationError) throw error;
    if (error instanceof PrivateFileError) return new Refusal(error.message);
    const reason = `${name}: ${messageOf(error)}`;
    return error instanceof BlockedQueryError ? new QueryTimeout(reason) : new Missing(reason);
  }
}

interface TimeLimit {
  readonly clock: Clock;
  readonly limitMs: number;
  readonly name: string;
  readonly control: AbortController;
}

function withinTime(
  answer: Promise<Value>,
  { clock, limitMs, name, control }: TimeLimit,
): Promise<Value> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(limitMs, () => {
      control.abort();
      resolve(new QueryTimeout(`${name} timed out after ${formatDuration(limitMs)}`));
    });
    answer.then(resolve, reject).finally(cancel);
  });
}
