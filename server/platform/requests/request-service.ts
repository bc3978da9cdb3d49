import { randomBytes } from 'node:crypto';
import type { Clock } from '@/common/base/clock';
import { formatAgo } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { type Json, parseJson } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { AgentRequest, AgentResponse, RequestEnvelope } from '@/common/protocol/agent-request';
import { CAPABILITIES, lacks, REQUEST_CAPABILITIES } from '@/common/protocol/capabilities';
import type { Database } from '@/server/db/database';
import type { Bus } from '../live/bus';
import { type AgentResult, PendingRequests } from './pending-requests';
import { RequestRelay } from './request-relay';
import { createRequestStore, type RequestCipher } from './request-store';

export interface RequestServiceDeps {
  readonly database: Database;
  readonly cipher: RequestCipher;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
}

export interface RequestService {
  /**
   * Sends a request to a node's agent through whichever server it is connected to.
   * @returns the untrusted response described by `AgentRequest`
   * @throws {AppError} NOT_FOUND for an unknown node; UNREACHABLE without a connection or response;
   *   BUSY with too many requests; or the agent's error
   */
  ask(nodeId: string, request: AgentRequest, options?: RequestOptions): Promise<Json>;
}

export interface RequestOptions {
  /** Default 20 s. The agent itself times out most requests after 5 s. */
  readonly timeoutMs?: number;
}

/** The request operations that ingest uses. */
export interface RequestEndpoint {
  /** Streams requests for a node's agent until `signal` aborts. */
  follow(nodeId: string, signal: AbortSignal): AsyncGenerator<RequestEnvelope, void>;
  /** @throws {AppError} INVALID unless the request is pending for this node */
  answer(nodeId: string, answer: AgentResponse): void;
}

export interface RequestModule {
  readonly requests: RequestService;
  readonly endpoint: RequestEndpoint;
  stop(): void;
}

const TIMEOUT_MS = 20_000;
const TIMEOUT_MS_MAX = 70_000;

/** Routes requests to agents and their responses back. */
export function openRequestModule(deps: RequestServiceDeps): RequestModule {
  const { database, clock } = deps;
  const pending = new PendingRequests(clock);
  const store = createRequestStore(database, deps.cipher);
  const relay = new RequestRelay({ ...deps, pendingRequests: pending, store });
  const { isShared } = database.channel;
  if (isShared) relay.start();

  async function ask(nodeId: string, request: AgentRequest, { timeoutMs }: RequestOptions = {}) {
    const node = await store.nodeOf(nodeId);
    if (node === undefined) throw new AppError('NOT_FOUND', `Node ${nodeId} not found.`);
    if (node.isDevice)
      throw new AppError('CONFLICT', `${node.name} is an SNMP device and has no agent.`);
    const needed = REQUEST_CAPABILITIES[request.ask];
    if (needed !== undefined && lacks(node.capabilities, needed)) {
      throw new AppError(
        'INVALID',
        `The agent on ${node.name} does not support ${CAPABILITIES[needed]}. Upgrade it.`,
      );
    }
    const asked = { id: randomBytes(12).toString('hex'), question: request };
    const limitMs = Math.min(timeoutMs ?? TIMEOUT_MS, TIMEOUT_MS_MAX);
    const answer = await answerOf(nodeId, asked, limitMs);
    if (answer === undefined) throw notConnected(node, clock.wallMs());
    return read(answer, node.name);
  }

  async function answerOf(nodeId: string, asked: RequestEnvelope, limitMs: number) {
    if (pending.has(nodeId)) return pending.ask(nodeId, asked, limitMs);
    return isShared ? relay.ask(nodeId, asked, limitMs) : undefined;
  }

  return {
    requests: { ask },
    endpoint: {
      follow: (nodeId, signal) => pending.follow(nodeId, signal),
      answer(nodeId, answer) {
        if (pending.answer(nodeId, answer)) return;
        throw new AppError('INVALID', 'Unknown or expired request.');
      },
    },
    stop: () => relay.stop(),
  };
}

function read(answer: AgentResult, name: string): Json {
  if (answer.is === 'refused') {
    const { code, message } = answer;
    if (code !== 'FAILED') throw new AppError(code, message);
    throw new AppError('UNREACHABLE', `Request to ${name} failed: ${message}`);
  }
  const json = parseJson(answer.json);
  if (json !== undefined) return json as Json;
  throw new AppError('UNREACHABLE', `${name} returned an invalid response.`);
}

interface Offline {
  readonly name: string;
  readonly lastReportMs: number | null;
}

function notConnected({ name, lastReportMs }: Offline, nowMs: number): AppError {
  if (lastReportMs === null) {
    return new AppError('UNREACHABLE', `${name} is not connected: it has never reported.`);
  }
  if (nowMs - lastReportMs > STALE_AFTER_MS) {
    const ago = formatAgo(lastReportMs, nowMs);
    return new AppError('UNREACHABLE', `${name} is not connected: it last reported ${ago}.`);
  }
  return new AppError(
    'UNREACHABLE',
    `${name} is not connected: its agent is restarting, has just stopped, or is too old for requests.`,
  );
}

/** Sends a request to a node's agent and awaits the response. */
export type RequestNode = RequestService['ask'];
