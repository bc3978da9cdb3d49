import type { Broadcast, Packet, StreamRequest, StreamResponse } from './message';
import type { StreamFailure } from './stream-failure';

/** Who a message is from: the member whose key sealed it, and where it came from. */
export interface Sender {
  /** The first 8 bytes of the member's id by its seal, hexadecimal; empty where nothing is sealed. */
  readonly seal: string;
  /** Whose key opened it; empty where nothing is sealed. */
  readonly zone: string;
  /** `address:port` of its socket: of a datagram that where it listens, of a stream not. */
  readonly address: string;
}

/** How members of one zone are spoken with. */
export interface Way {
  /**
   * Best effort: a datagram may be lost, doubled, late or out of order, and sending never throws.
   * What is too large for one is the sender's fault: ask `sizeOf` first.
   */
  send(to: string, packet: Packet): void;

  /** One question and its answer over a stream; `done` is called once, within `timeoutMs`. */
  request(
    to: string,
    request: StreamRequest,
    timeoutMs: number,
    done: (answer: StreamResponse | StreamFailure) => void,
  ): void;
}

/**
 * How members reach one another, those of the own zone unless another is named. The core hands over
 * what it means; seals, sizes, sockets and limits are the transport's.
 */
export interface Transport extends Way {
  /** Sealed with the key of that zone; nothing arrives where this member has none. */
  wayTo(zone: string): Way;

  /** Bytes available for broadcasts in a packet. */
  readonly broadcastBytesMax: number;

  /** A broadcast's encoded size, cached. */
  sizeOf(news: Packet['news'][number]): number;

  /** Whether packets have arrived that it has not come to hand over yet. */
  isBehind(): boolean;

  /** Where packets and questions go; called once, before the first of them. */
  listen(receiver: Receiver): void;
}

/** What a transport hands to: only what was sealed rightly, decoded and well-formed gets there. */
export interface Receiver {
  packet(from: Sender, packet: Packet): void;
  /** @returns at once: the core never waits */
  request(from: Sender, request: StreamRequest): StreamResponse;
  /**
   * @returns the metadata of a later run than the sender's, so that a clone learns it is superseded
   */
  laterRun?(from: Sender): Broadcast | undefined;
}
