import type { Duplex } from 'node:stream';

/** The encrypted request that opens a tunnel. */
export interface TunnelOpening {
  /** How many relays it has come through already. */
  readonly hops: number;
}

/** A requester authenticated by the zone key. */
export interface TunnelRequester {
  /** The first bytes of its ID, from the frame header. */
  readonly seal: string;
  /** `address:port` of its socket. */
  readonly address: string;
}

/** Accepts or rejects tunnels. */
export interface TunnelGate {
  /** @returns a user-readable reason for rejection; undefined to accept */
  refusal(from: TunnelRequester, opening: TunnelOpening): string | undefined;
  /** Takes ownership of the paused stream that follows the open request. */
  pass(from: TunnelRequester, opening: TunnelOpening, stream: Duplex): void;
}

/** Byte streams between members, each opened by a request encrypted with the zone key. */
export interface TunnelTransport {
  /**
   * @param to a member's gossip address
   * @throws {AppError} UNREACHABLE on timeout; FORBIDDEN with the peer's reason
   */
  open(to: string, opening: TunnelOpening, signal: AbortSignal): Promise<Duplex>;
  serve(gate: TunnelGate): void;
}
