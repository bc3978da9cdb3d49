import type { Duplex } from 'node:stream';

/** A cluster member that forwards connections to its server. */
export interface Relay {
  /** Its node ID. */
  readonly id: string;
  readonly name: string;
}

/** The relays available when the server is not directly reachable. */
export interface Relays {
  /** Live relays, best first, excluding this agent. */
  list(): readonly Relay[];
  /**
   * Opens a stream to the relay's server. Errors are emitted on the stream.
   * @param hops the relays traversed so far; 0 for this agent's own connection
   */
  dial(relay: Relay, hops: number): Duplex;
}
