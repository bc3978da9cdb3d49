import { AppError } from '@/common/base/errors';
import { STREAM_FAILURES } from '../gossip/stream-failure';
import { parseSocketAddress } from './socket-address';
import { requestByStream, type StreamClientOptions } from './stream-client';
import type { IncomingRequest } from './stream-server';

const TIMEOUT_MS = 5_000;

export interface RpcStreamsOptions extends StreamClientOptions {
  /** The zone whose key encrypts the requests. */
  readonly zone: string;
}

/** @returns plain data, synchronously; undefined for an invalid request */
type AnswerBody = (body: unknown) => unknown;

/**
 * Peer RPC on the gossip port. Requests and responses are encrypted `[topic, body]` JSON. The body
 * must authenticate its own sender.
 */
export class RpcStreams {
  readonly #options: RpcStreamsOptions;
  readonly #answers = new Map<string, AnswerBody>();

  constructor(options: RpcStreamsOptions) {
    this.#options = options;
  }

  serve(topic: string, answer: AnswerBody): void {
    this.#answers.set(topic, answer);
  }

  /**
   * @param to a member's gossip address
   * @throws {AppError} UNREACHABLE on timeout, or if the peer does not serve the topic
   */
  send(to: string, topic: string, body: unknown): Promise<unknown> {
    const address = parseSocketAddress(to);
    const { zone } = this.#options;
    return new Promise((resolve, reject) => {
      const fail = (reason: string) =>
        reject(new AppError('UNREACHABLE', `Request to the member at ${to} failed: ${reason}.`));
      if (address === undefined) return fail('invalid address');
      const request = { purpose: 'letter', bytes: bytesOf([topic, body]) } as const;
      const agentRequest = { to: address, zone, body: request, timeoutMs: TIMEOUT_MS };
      requestByStream(agentRequest, this.#options, (answer) => {
        if (answer === 'unanswered') return fail('key mismatch or unsupported request');
        if (typeof answer === 'string') return fail(STREAM_FAILURES[answer]);
        answer.socket.destroy();
        const [answered, payload] = readPeerRequest(answer.bytes) ?? [];
        if (answered === topic) resolve(payload);
        else fail('invalid response');
      });
    });
  }

  /** @returns the response for `StreamServer`; undefined for an unrecognised request */
  handleRequest({
    isStale,
    body,
  }: Pick<IncomingRequest, 'isStale' | 'body'>): Uint8Array | undefined {
    const [topic = '', payload] = readPeerRequest(body.bytes) ?? [];
    const answer = isStale ? undefined : this.#answers.get(topic)?.(payload);
    return answer === undefined ? undefined : bytesOf([topic, answer]);
  }
}

function bytesOf(request: readonly [topic: string, body: unknown]): Uint8Array {
  return Buffer.from(JSON.stringify(request));
}

function readPeerRequest(bytes: Uint8Array): readonly [string, unknown] | undefined {
  try {
    const request: unknown = JSON.parse(Buffer.from(bytes).toString());
    const isPeerRequest = Array.isArray(request) && typeof request[0] === 'string';
    return isPeerRequest ? [request[0], request[1]] : undefined;
  } catch {
    return undefined;
  }
}
