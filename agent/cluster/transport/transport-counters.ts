/** Why inbound data was dropped. */
export const DROP_CAUSES = [
  /** Too short for any frame. */
  'short',
  /** Not an OpsBro frame, such as a port scan or another program's traffic. */
  'foreign',
  /** An unsupported frame version. */
  'version',
  /** Encrypted with an unknown or retired key. */
  'unknown-key',
  /** Unencrypted where encryption is required, or encrypted where there is no key. */
  'unsealed',
  /** Already accepted once. */
  'replayed',
  /** From an earlier run of the sender than the known one. */
  'stale',
  /** Damaged, or encrypted without the key. */
  'forged',
  /** This agent's own frame, reflected. */
  'own',
  /** Authenticated, but not a valid message. */
  'malformed',
  /** Larger than anything we send. */
  'too-large',
  /** From another host, without a key. */
  'not-loopback',
  /** From another local user, without a key. */
  'other-user',
  /** Too many concurrent streams, or a datagram from an unknown run during a flood of forgeries. */
  'too-many',
  /** A datagram behind a one-second standing queue. */
  'overdue',
  /** A stream that timed out. */
  'slow',
] as const;

export type DropCause = (typeof DROP_CAUSES)[number];

/** Traffic since the transport was opened. Byte counts are UDP and TCP payload. */
export class TransportCounters {
  packetsIn = 0;
  packetsOut = 0;
  bytesIn = 0;
  bytesOut = 0;
  /** Inbound and outbound streams. */
  streamsIn = 0;
  streamsOut = 0;
  streamBytesIn = 0;
  streamBytesOut = 0;
  /** Datagrams that could not be sent, such as to a network without a route. */
  sendErrors = 0;
  readonly dropped: Readonly<Record<DropCause, number>>;
  readonly #dropped: Record<DropCause, number>;

  constructor() {
    this.#dropped = Object.fromEntries(
      DROP_CAUSES.map((cause) => [cause, 0]),
    ) as typeof this.dropped;
    this.dropped = this.#dropped;
  }

  drop(cause: DropCause): void {
    this.#dropped[cause] += 1;
  }
}
