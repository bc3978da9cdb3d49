import { MINUTE_MS } from '@/common/base/duration';
import { type Finding, heldFinding, unverifiedFinding } from '../definitions/define-rule-type';
import type { MachineView } from './machine-view';

export type RemoteAnswer<Value> = { readonly is: 'answered'; readonly value: Value } | NoAnswer;

type NoAnswer =
  | { readonly is: 'unreachable' | 'refused'; readonly reason: string }
  /** No deployed rule makes this request, so it was not sent. */
  | { readonly is: 'undeployed' };

export interface RemoteRequest<Value> {
  /** Equal for requests with the same answer. */
  readonly key: string;
  /** Never rejects. */
  send(): Promise<RemoteAnswer<Value>>;
}

const ANSWER_AGE_MAX_MS = MINUTE_MS;
const ANSWERS_MAX = 256;

/** What other hosts say about a rule's desired state, such as the commit of a branch. */
export class RemoteLookups {
  readonly #nowMs: () => number;
  readonly #answers = new Map<
    string,
    { readonly askedMs: number; readonly answer: Promise<RemoteAnswer<unknown>> }
  >();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Reuses an answer for a minute. A rule that is not deployed may only repeat a known request. */
  async ask<Value>(
    { key, send }: RemoteRequest<Value>,
    undeployed: MachineView['undeployed'],
  ): Promise<RemoteAnswer<Value>> {
    const known = this.#answers.get(key);
    if (known === undefined && undeployed) return { is: 'undeployed' };
    if (known && this.#nowMs() - known.askedMs < ANSWER_AGE_MAX_MS)
      return known.answer as Promise<RemoteAnswer<Value>>;
    const own = { askedMs: this.#nowMs(), answer: send() };
    this.#answers.delete(key);
    this.#answers.set(key, own);
    const [oldest = ''] = this.#answers.keys();
    if (this.#answers.size > ANSWERS_MAX) this.#answers.delete(oldest);
    return own.answer;
  }
}

/** Without an answer, nothing is changed, and the host has not converged. */
export function unansweredFinding(what: string, answer: NoAnswer): Finding {
  if (answer.is === 'undeployed')
    return unverifiedFinding(what, 'a URL is contacted only once its rule is deployed');
  const reason = `cannot look up ${what}: ${answer.reason}`;
  return answer.is === 'refused'
    ? heldFinding('failed', 'error', reason)
    : heldFinding('unknown', 'unknown', reason);
}
