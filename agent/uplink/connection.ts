import { isIP, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { createTRPCClient, createWSClient, wsLink } from '@trpc/client';
import WebSocket from 'ws';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { AgentRouter } from '@/server/ingest/agent-router';
import { afterRunning } from './after-running';
import { type Channel, channelOf } from './channel';
import { linkEncoder } from './link-encoder';
import { asAppError } from './server-error';
import { upgradeRefusal } from './upgrade-refusal';

const CALL_TIMEOUT_MS = 10_000;
const FRAME_BYTES_MAX = 1_048_576;

export type Client = ReturnType<typeof createTRPCClient<AgentRouter>>;

/** Wraps the socket and rejects all pending work when it closes. */
export class Connection {
  readonly client: Client;
  readonly opened: Promise<void>;
  readonly ended: Promise<AppError>;
  readonly #clock: Clock;
  readonly #dial: (() => Duplex) | undefined;
  readonly #waiting = new Set<(error: AppError) => void>();
  #socket: WebSocket | undefined;
  #channel: Channel | undefined;
  #error: AppError | undefined;
  #signalEnd: (error: AppError) => void = () => undefined;

  constructor(url: string, clock: Clock, dial: (() => Duplex) | undefined) {
    this.#clock = clock;
    this.#dial = dial;
    this.ended = new Promise((resolve) => {
      this.#signalEnd = resolve;
    });
    let signalOpen = () => {};
    this.opened = this.#untilEnd(
      new Promise<void>((resolve) => {
        signalOpen = resolve;
      }),
    );
    const socketClient = createWSClient({
      url: singleUse(url),
      // `ws` has what tRPC uses of the browser's class; only the types differ.
      WebSocket: this.#socketClass() as unknown as typeof globalThis.WebSocket,
      experimental_encoder: linkEncoder((error) => this.end(error)),
      onOpen: () => signalOpen(),
      onClose: (event) => this.end(new AppError('UNREACHABLE', closeReason(event?.code))),
      retryDelayMs: () => 0,
    });
    this.client = createTRPCClient<AgentRouter>({ links: [wsLink({ client: socketClient })] });
    void this.ended.then(() => socketClient.close());
  }

  get isEnded(): boolean {
    return this.#error !== undefined;
  }

  /** @throws {AppError} UNAUTHENTICATED if the connection has no channel binding */
  channel(): Channel {
    if (this.#channel === undefined) throw new Error('channel accessed before it was open');
    return this.#channel;
  }

  async call<Answer>(name: string, ask: () => Promise<Answer>): Promise<Answer> {
    if (this.#error !== undefined) throw this.#error;
    const cancel = afterRunning(this.#clock, CALL_TIMEOUT_MS, () => {
      this.end(new AppError('UNREACHABLE', `The server did not respond to "${name}" within 10 s.`));
    });
    try {
      return await this.#untilEnd(ask());
    } catch (error) {
      throw asAppError(error);
    } finally {
      cancel();
    }
  }

  /** A subscription and its connection end together. */
  following(onData: (payload: unknown) => void) {
    return {
      onData,
      onError: (error: unknown) => this.end(asAppError(error)),
      onStopped: () => this.end(new AppError('UNREACHABLE', 'The server disconnected.')),
    };
  }

  end(error: AppError): void {
    if (this.#error !== undefined) return;
    this.#error = error;
    this.#signalEnd(error);
    for (const reject of this.#waiting) reject(error);
    this.#waiting.clear();
    this.#socket?.terminate();
  }

  /** `Promise.race` would retain every response until the connection ends. */
  #untilEnd<Answer>(answer: Promise<Answer>): Promise<Answer> {
    return new Promise((resolve, reject) => {
      this.#waiting.add(reject);
      answer.then(resolve, reject).finally(() => this.#waiting.delete(reject));
    });
  }

  #socketClass() {
    const adopt = (socket: WebSocket) => this.#adopt(socket);
    const dial = this.#dial;
    return class extends WebSocket {
      constructor(address: string) {
        super(address, {
          perMessageDeflate: false,
          maxPayload: FRAME_BYTES_MAX,
          handshakeTimeout: CALL_TIMEOUT_MS,
          minVersion: 'TLSv1.2',
          // The server authenticates with its own key, bound to this connection; see `Channel`.
          rejectUnauthorized: false,
          ...(dial === undefined ? {} : { createConnection: () => tlsOverTunnel(dial(), address) }),
        });
        adopt(this);
      }
    };
  }

  #adopt(socket: WebSocket): void {
    this.#socket = socket;
    socket.on('upgrade', ({ socket: stream }) => this.#takeChannel(stream));
    socket.on('unexpected-response', (_, response) => {
      const cancel = this.#clock.after(CALL_TIMEOUT_MS, () => response.destroy());
      void upgradeRefusal(response)
        .then((error) => this.end(error))
        .finally(cancel);
    });
    socket.on('error', (error) => this.end(new AppError('UNREACHABLE', socketReason(error))));
    if (this.#error !== undefined) socket.terminate();
  }

  #takeChannel(stream: Socket): void {
    try {
      this.#channel = channelOf(stream);
    } catch (error) {
      this.end(asAppError(error));
    }
  }
}

/**
 * tRPC cannot disable reconnection, and an unsent request restarts it even after `close`. It awaits
 * the URL before each attempt, so a promise that never settles stops it without retaining anything.
 */
function singleUse(url: string): () => string | Promise<never> {
  let isUsed = false;
  return () => {
    if (isUsed) return new Promise<never>(() => undefined);
    isUsed = true;
    return url;
  };
}

/** Tunnels always use TLS, because relays could read plaintext. */
function tlsOverTunnel(socket: Duplex, address: string): TLSSocket {
  const { hostname } = new URL(address);
  const servername = isIP(hostname.replace(/^\[|\]$/g, '')) === 0 ? hostname : '';
  return connectTls({ socket, servername, minVersion: 'TLSv1.2', rejectUnauthorized: false });
}

/** The close reason shown in the link's status. */
function closeReason(code: number | undefined): string {
  return code === undefined || code === 1006
    ? 'The connection to the server was lost.'
    : `The server closed the connection (code ${code}).`;
}

/** For a name with several addresses, the error has a code but no message. */
function socketReason(error: Error): string {
  return error.message || String((error as NodeJS.ErrnoException).code ?? error.name);
}
