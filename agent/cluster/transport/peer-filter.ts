import type { Socket } from 'node:net';
import type { SocketAddress } from './socket-address';
import type { DropCause } from './transport-counters';

/** Decides which peers a member communicates with, regardless of content. */
export interface PeerFilter {
  /** Whether sending to the host is allowed. */
  spansTo(host: string): boolean;
  /** The reason to drop datagrams from this address unread, if any. */
  againstDatagram(from: SocketAddress): DropCause | undefined;
  /** @param socket an inbound connection */
  againstVisitor(socket: Socket): DropCause | undefined;
  /** @param socket a new outbound connection */
  againstHost(socket: Socket): DropCause | undefined;
}

/** Allows all peers, because encryption already excludes those without a key. */
export const allowAllPeers: PeerFilter = {
  spansTo: () => true,
  againstDatagram: () => undefined,
  againstVisitor: () => undefined,
  againstHost: () => undefined,
};
