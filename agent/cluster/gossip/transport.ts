import type { Broadcast, Packet, StreamRequest, StreamResponse } from './message';
import type { StreamFailure } from './stream-failure';

/** A message's sender and source address. */
export interface Sender {
  /**
   * The first 8 bytes of the member ID from the frame header, in hexadecimal; empty without
   * encryption.
   */
  readonly seal: string;
  /** The zone whose key decrypted it; empty without encryption. */
  readonly zone: string;
  /** The source `address:port`. It is the listen address for a datagram, but not for a stream. */
  readonly address: string;
}

/** Sends to the members of one zone. */
export interface ZoneTransport {
  /**
   * Best effort: a datagram may be lost, duplicated, delayed or reordered. Never throws. The caller
   * must check the size with `sizeOf`.
   */
  send(to: string, packet: Packet): void;

  /** One request and response over a stream. `done` is called once, within `timeoutMs`. */
  request(
    to: string,
    request: StreamRequest,
    timeoutMs: number,
    done: (answer: StreamResponse | StreamFailure) => void,
  ): void;
}

/**
 * Carries messages between members, by default within this zone. It handles encryption, sizes,
 * sockets and limits for the protocol core.
 */
export interface Transport extends ZoneTransport {
  /** Encrypts with that zone's key. Nothing is delivered without the key. */
  routeTo(zone: string): ZoneTransport;

  /** Bytes available for broadcasts in a packet. */
  readonly broadcastBytesMax: number;

  /** A broadcast's encoded size, cached. */
  sizeOf(broadcast: Packet['broadcasts'][number]): number;

  /** Whether received packets are waiting to be processed. */
  isBehind(): boolean;

  /** Sets the receiver of packets and requests. Called once, before any arrive. */
  listen(receiver: Receiver): void;
}

/** Receives only authenticated, decoded and well-formed messages. */
export interface Receiver {
  packet(from: Sender, packet: Packet): void;
  /** @returns synchronously, because the core never waits */
  request(from: Sender, request: StreamRequest): StreamResponse;
  /**
   * @returns the metadata of a later run than the sender's, so that a clone learns it is superseded
   */
  laterRun?(from: Sender): Broadcast | undefined;
}
