import { isIP } from 'node:net';
import type { Clock } from '@/common/base/clock';
import { SECOND_MS } from '@/common/base/duration';
import { broadcastBytes } from '../gossip/codec/broadcast-codec';
import {
  decodePacket,
  encodePacket,
  isAck,
  PACKET_HEAD_BYTES_MAX,
} from '../gossip/codec/packet-codec';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '../gossip/codec/stream-codec';
import type { Broadcast, Packet, StreamRequest, StreamResponse } from '../gossip/message';
import type { StreamFailure } from '../gossip/stream-failure';
import type { Receiver, Sender, Transport, ZoneTransport } from '../gossip/transport';
import type { Decrypted, FrameCipher } from './frame-cipher';
import type { PeerFilter } from './peer-filter';
import { parseSocketAddress, type SocketAddress, socketAddressText } from './socket-address';
import { requestByStream, type StreamResult } from './stream-client';
import type { StreamLimits } from './stream-limits';
import type { IncomingRequest } from './stream-server';
import type { DropCause, TransportCounters } from './transport-counters';

/** The largest datagram that avoids fragmentation. */
const DATAGRAM_BYTES_MAX = 1_400;

/**
 * Forged datagrams per second that count as a flood (10% of a CPU). New members then use TCP until
 * one of their datagrams arrives early in a second.
 */
const FORGED_MAX = 2_000;

/** The response to a duplicate instance. */
const STALE =
  'A newer instance of this agent is known: this one is a clone, or its clock was set back.';

export interface GossipTransportOptions {
  readonly clock: Clock;
  /** The zone whose key encrypts outgoing traffic. */
  readonly zone: string;
  readonly sealing: FrameCipher;
  readonly reach: PeerFilter;
  readonly counters: TransportCounters;
  readonly limits: StreamLimits;
  /** The socket's receive queue. */
  readonly queue: { readonly isStanding: boolean };
  /** Best effort. */
  readonly sendDatagram: (bytes: Uint8Array, to: SocketAddress) => void;
  /**
   * Handles non-gossip datagrams.
   * @returns whether it recognised the datagram
   */
  readonly otherDatagram: (opened: Decrypted, from: SocketAddress) => boolean;
}

/** Carries gossip in encrypted datagrams and streams. Malformed input increments a counter. */
export class GossipTransport implements Transport {
  readonly broadcastBytesMax: number;
  readonly #options: GossipTransportOptions;
  #receiver: Receiver | undefined;
  #forged = { count: 0, untilMs: 0 };

  constructor(options: GossipTransportOptions) {
    this.#options = options;
    const { overheadBytes } = options.sealing;
    this.broadcastBytesMax = DATAGRAM_BYTES_MAX - overheadBytes - PACKET_HEAD_BYTES_MAX;
  }

  listen(receiver: Receiver): void {
    this.#receiver = receiver;
  }

  isBehind(): boolean {
    return this.#options.queue.isStanding;
  }

  sizeOf(broadcast: Broadcast): number {
    return broadcastBytes(broadcast).length;
  }

  send(to: string, packet: Packet): void {
    this.sendPlaintext(encodePacket(packet), parseSocketAddress(to), this.#options.zone);
  }

  /** @param to an IP address; names are not resolved */
  sendPlaintext(plaintext: Uint8Array, to: SocketAddress | undefined, zone: string): void {
    const { sealing, reach, counters, sendDatagram } = this.#options;
    const frame =
      to === undefined || isIP(to.host) === 0 || !reach.spansTo(to.host)
        ? undefined
        : sealing.sealDatagram(plaintext, zone);
    if (to === undefined || frame === undefined || frame.length > DATAGRAM_BYTES_MAX) {
      counters.sendErrors += 1;
      return;
    }
    counters.packetsOut += 1;
    counters.bytesOut += frame.length;
    sendDatagram(frame, to);
  }

  request(
    to: string,
    request: StreamRequest,
    timeoutMs: number,
    done: (answer: StreamResponse | StreamFailure) => void,
  ): void {
    this.#ask(this.#options.zone, { to, request, timeoutMs }, done);
  }

  routeTo(zone: string): ZoneTransport {
    return {
      send: (to, packet) => this.sendPlaintext(encodePacket(packet), parseSocketAddress(to), zone),
      request: (to, request, timeoutMs, done) => this.#ask(zone, { to, request, timeoutMs }, done),
    };
  }

  #ask(
    zone: string,
    { to, request, timeoutMs }: ZoneRequest,
    done: (answer: StreamResponse | StreamFailure) => void,
  ): void {
    const address = parseSocketAddress(to);
    if (address === undefined) {
      this.#options.clock.after(0, () => done('unreachable'));
      return;
    }
    const body = { purpose: 'question', bytes: encodeRequest(request) } as const;
    requestByStream({ to: address, zone, body, timeoutMs }, this.#options, (answer) => {
      done(typeof answer === 'string' ? answer : this.#answerOf(answer));
    });
  }

  /**
   * Handles an untrusted datagram.
   * @param isOverdue accept only acks, because dropping one would cause a false suspicion
   */
  datagram(bytes: Buffer, from: SocketAddress, isOverdue = false): void {
    const { counters } = this.#options;
    counters.packetsIn += 1;
    counters.bytesIn += bytes.length;
    const cause = this.#receive(bytes, from, isOverdue);
    if (cause !== undefined) counters.drop(cause);
  }

  #receive(bytes: Buffer, from: SocketAddress, isOverdue: boolean): DropCause | undefined {
    if (bytes.length > DATAGRAM_BYTES_MAX) return 'too-large';
    const cause = this.#options.reach.againstDatagram(from);
    if (cause !== undefined) return cause;
    const opened = this.#open(bytes);
    if (typeof opened === 'string') return opened;
    if (isOverdue && !isAck(opened.plaintext)) return 'overdue';
    if (this.#options.otherDatagram(opened, from)) return undefined;
    const packet = decodePacket(opened.plaintext);
    if (packet === undefined) return 'malformed';
    const { seal, zone } = opened;
    this.#receiver?.packet({ seal, zone, address: socketAddressText(from) }, packet);
    return undefined;
  }

  #open(bytes: Buffer): Decrypted | DropCause {
    const { clock, sealing } = this.#options;
    const nowMs = clock.nowMs();
    if (nowMs >= this.#forged.untilMs) this.#forged = { count: 0, untilMs: nowMs + SECOND_MS };
    const opened = sealing.openDatagram(bytes, this.#forged.count >= FORGED_MAX);
    if (opened === 'forged') this.#forged.count += 1;
    return opened;
  }

  /**
   * Handles a stream request.
   * @returns the response, or nothing for an invalid request
   */
  handleRequest({ from, isStale, body }: IncomingRequest): Uint8Array | undefined {
    const request = decodeRequest(body.bytes);
    if (request === undefined) return undefined;
    const answer = isStale ? this.#staleAnswer(from) : this.#receiver?.request(from, request);
    return answer === undefined ? undefined : encodeResponse(answer);
  }

  /** Relies on signed metadata, because any key holder can forge a frame header. */
  isSuperseded(from: Sender, epochMs: number): boolean {
    // The metadata is checked under any key, but revealed only to its own zone.
    const later = this.#receiver?.laterRun?.({ ...from, zone: this.#options.zone });
    return later?.kind === 'alive' && later.metadata.bootEpochMs > epochMs;
  }

  #staleAnswer(from: Sender): StreamResponse {
    const proof = this.#receiver?.laterRun?.(from);
    return { kind: 'declined', reason: STALE, ...(proof === undefined ? {} : { proof }) };
  }

  #answerOf({ bytes, socket }: StreamResult): StreamResponse | StreamFailure {
    socket.destroy();
    const answer = decodeResponse(bytes);
    if (answer !== undefined) return answer;
    this.#options.counters.drop('malformed');
    return 'unreachable';
  }
}

interface ZoneRequest {
  readonly to: string;
  readonly request: StreamRequest;
  readonly timeoutMs: number;
}
