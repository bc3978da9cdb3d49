import type { Socket } from 'node:net';
import type { SocketAddress } from './socket-address';
import type { DropCause } from './transport-counters';

/** With whom a member speaks at all, whatever they say. */
export interface PeerFilter {
  /** Whether anything is sent there. */
  spansTo(host: string): boolean;
  /** Why nothing that comes from there is opened. */
  againstDatagram(from: SocketAddress): DropCause | undefined;
  /** @param socket an inbound connection */
  againstVisitor(socket: Socket): DropCause | undefined;
  /** @param socket a new outbound connection */
  againstHost(socket: Socket): DropCause | undefined;
}

/** Where all is sealed, who has no key is nobody. */
export const everywhere: PeerFilter = {
  spansTo: () => true,
  againstDatagram: () => undefined,
  againstVisitor: () => undefined,
  againstHost: () => undefined,
};
