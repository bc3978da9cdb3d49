import { z } from 'zod';
import type { RemoteAccess } from '@/agent/config/config';
import { RunSlots } from '@/agent/monitoring/checks/run-slots';
import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { isLongProbe } from '@/common/monitoring/probe';
import { PROBE_TIMEOUT_MS_LIMIT } from '@/common/monitoring/probe-definition';
import {
  type AgentRequest,
  type AgentResponse,
  RESPONSE_LENGTH_MAX,
  requestEnvelope,
} from '@/common/protocol/agent-request';

type Ask = AgentRequest['ask'];
type RequestOf<One extends Ask> = Extract<AgentRequest, { readonly ask: One }>;

/** Handlers by request kind. Other kinds are rejected. Results are sent as JSON. */
export type RequestHandlers = {
  readonly [One in Ask]?: ((request: RequestOf<One>) => unknown) | undefined;
};

export interface RequestDispatcherDeps {
  readonly answerers: RequestHandlers;
  /** The requests that the host's owner allows from the server. */
  readonly answers: RemoteAccess;
  readonly clock: Clock;
  readonly log: Log;
}

type Answer = AgentResponse['answer'];

const PARALLEL_MAX = 4;
const WAITING_MAX = 32;
/**
 * The default handler timeout. Other requests may be queued: the server sends at most 16 at a time.
 */
const LIMIT_MS = 5_000;
/** Plugins can be slow, and package installations slower. */
const LIMITS_MS: { readonly [One in Ask]?: number } = {
  'run-check': 15_000,
  'run-collector': 15_000,
  probe: 15_000,
  'poll-device': 48_000,
  'plan-rules': 15_000,
  'recheck-rules': 15_000,
  'preview-packs': 15_000,
  'preview-restricted': 15_000,
  'pack-impact': 15_000,
  'explain-draft': 15_000,
  'enforce-rules': 45_000,
  'fix-rule': 45_000,
  'sync-generators': 15_000,
  'sync-revocation': 15_000,
  'leave-cluster': 40_000,
};
const MESSAGE_LENGTH = 2_048;

/** Requests that carry user-written content instead of this node's definitions. */
const USER_CONTENT_REQUESTS: readonly Ask[] = [
  ...(['evaluate', 'complete', 'preview-packs', 'explain-draft', 'probe'] as const),
  ...(['kv-list', 'kv-get', 'kv-put', 'kv-delete', 'exec'] as const),
  ...(['patch-status', 'poll-device', 'pack-impact', 'sample-connections'] as const),
  'preview-restricted',
];
/** Requests with side effects, which are logged locally. */
const MUTATING_REQUESTS: readonly Ask[] = [
  'run-check',
  'run-collector',
  'tell-check',
  'forget-item',
  'enforce-rules',
  'recheck-rules',
  'fix-rule',
  'kv-put',
  'kv-delete',
  'leave-cluster',
];

const onlyId = z.object({ id: requestEnvelope.shape.id });

/** Handles the server's requests on behalf of users, with concurrency and time limits. */
export class RequestDispatcher {
  readonly #deps: RequestDispatcherDeps;
  readonly #slots = new RunSlots(PARALLEL_MAX);
  #open = 0;

  constructor(deps: RequestDispatcherDeps) {
    this.#deps = deps;
  }

  /**
   * @param payload the unvalidated request
   * @returns undefined if the request is too malformed for an error response
   */
  async answer(payload: unknown): Promise<AgentResponse | undefined> {
    const { log } = this.#deps;
    const asked = requestEnvelope.safeParse(payload).data;
    const id = asked?.id ?? onlyId.safeParse(payload).data?.id;
    if (id === undefined) {
      log.warn('invalid server request');
      return undefined;
    }
    if (asked === undefined) {
      return { id, answer: refused('INVALID', 'This agent does not support the request.') };
    }
    const { ask } = asked.question;
    log[MUTATING_REQUESTS.includes(ask) ? 'info' : 'debug']('server request', { question: ask });
    return { id, answer: await this.#answerInTurn(asked.question) };
  }

  async #answerInTurn(request: AgentRequest): Promise<Answer> {
    const { answers } = this.#deps;
    if (
      answers === 'none' ||
      (answers === 'checks' && USER_CONTENT_REQUESTS.includes(request.ask))
    ) {
      const sentence = `This node allows the server to request ${answers === 'none' ? 'nothing' : 'only locally defined checks'} (answers: ${answers}).`;
      return refused('FORBIDDEN', sentence);
    }
    if (this.#open >= WAITING_MAX) return refused('BUSY', 'Too many requests to this agent.');
    this.#open += 1;
    try {
      // These mostly wait for the network, and silent targets must not delay other requests.
      if (request.ask === 'poll-device' || hasLongProbe(request))
        return await this.#answerInTime(request);
      return await this.#slots.run(() => this.#answerInTime(request));
    } finally {
      this.#open -= 1;
    }
  }

  /** A timed-out handler keeps running, but loses its slot and its result is discarded. */
  #answerInTime(request: AgentRequest): Promise<Answer> {
    const limitMs = hasLongProbe(request)
      ? PROBE_TIMEOUT_MS_LIMIT + LIMIT_MS
      : (LIMITS_MS[request.ask] ?? LIMIT_MS);
    return new Promise((resolve) => {
      const cancel = this.#deps.clock.after(limitMs, () => {
        const sentence = `Timed out after ${formatDuration(limitMs)}.`;
        resolve(refused('FAILED', sentence));
      });
      void this.#ask(request).then(resolve).finally(cancel);
    });
  }

  async #ask(request: AgentRequest): Promise<Answer> {
    const answerer = this.#deps.answerers[request.ask] as
      | ((request: AgentRequest) => unknown)
      | undefined;
    if (answerer === undefined) {
      return refused('NOT_FOUND', `This agent has no handler for “${request.ask}”.`);
    }
    try {
      const json = JSON.stringify(await answerer(request)) ?? 'null';
      if (json.length <= RESPONSE_LENGTH_MAX) return { is: 'json', json };
      return refused('FAILED', `The response exceeds ${RESPONSE_LENGTH_MAX} characters.`);
    } catch (error) {
      return this.#refusalOf(request, error);
    }
  }

  #refusalOf({ ask }: AgentRequest, error: unknown): Answer {
    if (AppError.is(error)) return refused(CODES[error.code] ?? 'FAILED', error.message);
    this.#deps.log.error('request failed', { ask, reason: messageOf(error) });
    return refused('FAILED', 'Internal agent error. See the agent log.');
  }
}

function hasLongProbe(request: AgentRequest): boolean {
  return request.ask === 'probe' && request.probes.some(isLongProbe);
}

type Refusal = Extract<Answer, { readonly is: 'refused' }>['code'];

const CODES: Readonly<Partial<Record<AppError['code'], Refusal>>> = {
  INVALID: 'INVALID',
  NOT_FOUND: 'NOT_FOUND',
  CONFLICT: 'CONFLICT',
  BUSY: 'BUSY',
  FORBIDDEN: 'FORBIDDEN',
};

function refused(code: Refusal, message: string): Answer {
  return { is: 'refused', code, message: message.slice(0, MESSAGE_LENGTH) };
}
