import { createServer, type Server, type Socket } from 'node:net';
import type { Cancel, Clock } from '@/common/base/clock';
import type { Challenge, DecryptedRequest, FrameCipher } from './frame-cipher';
import { type InboundStream, InboundStreams } from './inbound-streams';
import type { PeerFilter } from './peer-filter';
import { recordBytes } from './record-reader';
import { type ReadRequest, RequestReader } from './request-reader';
import { type SocketAddress, socketAddressText, unmapped } from './socket-address';
import { encodeBody, type StreamBody } from './stream-body';
import type { StreamLimits } from './stream-limits';
import type { DropCause, TransportCounters } from './transport-counters';

export interface StreamServerOptions {
  readonly clock: Clock;
  readonly sealing: FrameCipher;
  readonly reach: PeerFilter;
  readonly counters: TransportCounters;
  readonly limits: StreamLimits;
  /** Whether signed metadata of a later run is known. */
  readonly isOutrun: (from: IncomingRequest['from'], epochMs: number) => boolean;
  /**
   * Handles an authenticated request, which may be from a superseded run.
   * @returns the response; undefined to close without one; `taken` if the handler now owns the
   *   socket
   */
  readonly asked: (asked: IncomingRequest) => Uint8Array | 'taken' | undefined;
}

/** A request from a holder of a zone key. */
export interface IncomingRequest {
  readonly from: { readonly seal: string; readonly zone: string; readonly address: string };
  /** A later run of the sender is known, so it receives only a rejection. */
  readonly isStale: boolean;
  readonly body: StreamBody;
  /**
   * Accepts the request and transfers the socket to the caller, paused and with any trailing bytes.
   */
  take(answer: Uint8Array): Socket;
}

/** Serves one request per inbound connection, in turn. */
export class StreamServer {
  readonly #options: StreamServerOptions;
  readonly #server: Server;
  readonly #visitors: InboundStreams;
  #cancelHurry: Cancel | undefined;

  private constructor(options: StreamServerOptions) {
    this.#options = options;
    this.#visitors = new InboundStreams(options.limits);
    this.#server = createServer({ pauseOnConnect: true }, (socket) => this.#welcome(socket));
  }

  /** @throws the system's error, such as EADDRINUSE */
  static async open({ host, port }: SocketAddress, options: StreamServerOptions) {
    const streams = new StreamServer(options);
    const server = streams.#server;
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host, port }, () => {
        server.off('error', reject);
        resolve();
      });
    });
    // Accepting fails while file descriptors are exhausted, and recovers automatically.
    server.on('error', () => options.counters.drop('too-many'));
    return streams;
  }

  get port(): number {
    const place = this.#server.address();
    return place === null || typeof place === 'string' ? 0 : place.port;
  }

  close(): void {
    this.#cancelHurry?.();
    this.#server.close();
    for (const [socket] of this.#visitors.all) socket.destroy();
  }

  #welcome(socket: Socket): void {
    const { counters } = this.#options;
    counters.streamsIn += 1;
    // Failures are handled when the socket closes.
    socket.on('error', () => undefined);
    const host = unmapped(socket.remoteAddress ?? '');
    const cause = this.#causeAgainst(socket, host);
    if (cause === undefined) this.#admit(socket, host);
    else this.#refuse(socket, cause);
  }

  #causeAgainst(socket: Socket, host: string): DropCause | undefined {
    const cause = this.#options.reach.againstVisitor(socket);
    if (cause !== undefined) return cause;
    const obstacle = this.#visitors.blockersOf(host);
    if (obstacle === 'self') return 'too-many';
    if (obstacle !== undefined) this.#refuse(obstacle, 'too-many');
    return undefined;
  }

  #admit(socket: Socket, host: string): void {
    const { clock, limits, sealing } = this.#options;
    const cancelDeadline = clock.after(limits.totalMs, () => this.#refuse(socket, 'slow'));
    const reader = new RequestReader(sealing, limits.questionBytes);
    this.#visitors.add(socket, { host, reader, cancelDeadline, state: 'waits', readSinceMs: 0 });
    socket.once('close', () => {
      cancelDeadline();
      this.#visitors.remove(socket);
      this.#readNext();
    });
    this.#readNext();
  }

  /** Reads waiting streams as slots become free. */
  #readNext(): void {
    for (let next = this.#visitors.next(); next !== undefined; next = this.#visitors.next()) {
      this.#read(...next);
    }
    if (this.#visitors.isAnyWaiting) this.#hurry();
  }

  /** Evicts idle streams while others wait. */
  #hurry(): void {
    const { clock, limits } = this.#options;
    this.#cancelHurry ??= clock.after(limits.silentMs, () => {
      this.#cancelHurry = undefined;
      const untilMs = clock.nowMs() - limits.silentMs;
      for (const [socket, { reader, readSinceMs, state }] of this.#visitors.all) {
        const isSilent = state === 'read' && readSinceMs <= untilMs && !reader.isLikely;
        if (isSilent) this.#refuse(socket, 'too-many');
      }
      this.#readNext();
    });
  }

  #read(socket: Socket, visitor: InboundStream): void {
    const { clock, counters } = this.#options;
    visitor.state = 'read';
    visitor.readSinceMs = clock.nowMs();
    socket.on('data', (chunk: Buffer) => {
      counters.streamBytesIn += chunk.length;
      const read = visitor.reader.push(chunk);
      if (read === undefined) return;
      if (typeof read === 'object' && 'cause' in read) return this.#challenge(socket, read);
      socket.pause().removeAllListeners('data');
      visitor.state = 'answered';
      if (typeof read === 'string') this.#refuse(socket, read);
      else this.#answer(socket, read);
      this.#readNext();
    });
    socket.resume();
  }

  #refuse(socket: Socket, cause: DropCause): void {
    this.#options.counters.drop(cause);
    this.#visitors.remove(socket);
    socket.destroy();
  }

  /** Always counted: a passed challenge means that the sender was impersonated. */
  #challenge(socket: Socket, { cause, frame }: Challenge): void {
    this.#options.counters.drop(cause);
    this.#write(socket, frame);
  }

  #answer(socket: Socket, { opened, body, rest }: ReadRequest): void {
    const { seal, zone, epochMs, challenge } = opened;
    const from = { seal, zone, address: addressOf(socket) };
    const send = (bytes: Uint8Array) => this.#send(socket, opened, { ...body, bytes });
    const answer = this.#options.asked({
      from,
      isStale: challenge?.cause === 'stale' && this.#options.isOutrun(from, epochMs),
      body,
      take: (bytes) => {
        this.#visitors.get(socket)?.cancelDeadline();
        this.#visitors.remove(socket);
        send(bytes);
        if (rest.length > 0) socket.unshift(rest);
        return socket;
      },
    });
    if (answer === 'taken') return;
    if (answer === undefined) {
      this.#refuse(socket, 'malformed');
      return;
    }
    send(answer);
    // Discard further input, so that the peer's close is detected.
    socket.resume();
    socket.end();
  }

  #send(socket: Socket, opened: DecryptedRequest, body: StreamBody): void {
    const frame = opened.answer(encodeBody(body));
    if (frame !== undefined) this.#write(socket, frame);
  }

  #write(socket: Socket, frame: Buffer): void {
    const record = recordBytes(frame);
    this.#options.counters.streamBytesOut += record.length;
    socket.write(record);
  }
}

function addressOf({ remoteAddress = '', remotePort = 0 }: Socket): string {
  return socketAddressText({ host: unmapped(remoteAddress), port: remotePort });
}
