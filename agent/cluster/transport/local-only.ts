import type { Socket } from 'node:net';
import type { Clock } from '@/common/base/clock';
import type { PeerFilter } from './peer-filter';
import { isLoopback, isWildcard, type SocketAddress, unmapped } from './socket-address';
import { readSockets, type SocketRow } from './socket-table';
import type { DropCause } from './transport-counters';

/** How long the socket table is cached. */
const KNOWN_MS = 1_000;
/** The minimum refresh interval for an unknown peer. */
const AGAIN_MS = 20;
/**
 * The share of the agent's time available for rejected connections. Reading the TCP table takes 10
 * ms, or 100 ms with 10,000 sockets.
 */
const REFUSED_SHARE = 0.05;
/** The burst allowance of that time budget. */
const REFUSED_BURST_MS = 1_000;

/**
 * Without a key, gossip stays on this host and is limited to root and the agent's user, because
 * shared data, such as values that rules write to files, is as sensitive as a key. If the kernel
 * does not expose socket owners, all local users are trusted.
 */
export class LocalOnly implements PeerFilter {
  readonly #clock: Clock;
  readonly #uid: number;
  readonly #read: typeof readSockets;
  #speakers: readonly SocketRow[] | undefined;
  #readMs = Number.NEGATIVE_INFINITY;
  /** When the time budget for rejected connections is replenished. */
  #earnedMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, uid = process.getuid?.() ?? 0, read = readSockets) {
    this.#clock = clock;
    this.#uid = uid;
    this.#read = read;
  }

  spansTo(host: string): boolean {
    return isLoopback(host);
  }

  againstDatagram(from: SocketAddress): DropCause | undefined {
    if (!isLoopback(from.host)) return 'not-loopback';
    const ageMs = this.#clock.nowMs() - this.#readMs;
    const known = ageMs < KNOWN_MS ? this.#trust(this.#speakers, from) : 'nobody';
    const isDue = known === 'nobody' && ageMs >= AGAIN_MS;
    return causeOf(isDue ? this.#trust(this.#readAgain(), from) : known);
  }

  againstVisitor(socket: Socket): DropCause | undefined {
    const { here, there } = endsOf(socket);
    if (!isLoopback(there.host)) return 'not-loopback';
    const startMs = this.#clock.nowMs();
    if ((this.#earnedMs - startMs) * REFUSED_SHARE > REFUSED_BURST_MS) return 'too-many';
    const isIts = ({ local, remote, state }: SocketRow) =>
      state === 'established' && isSame(local, there) && isSame(remote, here);
    const cause = causeOf(this.#validate(this.#read('tcp'), isIts));
    if (cause !== undefined) {
      const spentMs = this.#clock.nowMs() - startMs;
      this.#earnedMs = Math.max(this.#earnedMs, startMs) + spentMs / REFUSED_SHARE;
    }
    return cause;
  }

  againstHost(socket: Socket): DropCause | undefined {
    const { there } = endsOf(socket);
    const isIts = ({ local, state }: SocketRow) =>
      state === 'listening' && isReachable(local, there);
    return causeOf(this.#validate(this.#read('tcp'), isIts));
  }

  #readAgain(): readonly SocketRow[] | undefined {
    this.#readMs = this.#clock.nowMs();
    this.#speakers = this.#read('udp');
    return this.#speakers;
  }

  /**
   * A member's socket is unconnected and bound to its exact address. Other root sockets prove
   * nothing: any user can bind the IPv4 port of a `::` socket, or reuse a resolver's port.
   */
  #trust(sockets: readonly SocketRow[] | undefined, from: SocketAddress): Trust {
    return this.#validate(sockets, ({ local, remote }) => isSame(local, from) && remote.port === 0);
  }

  #validate(sockets: readonly SocketRow[] | undefined, isIts: (row: SocketRow) => boolean): Trust {
    if (sockets === undefined) return 'trusted';
    const its = sockets.filter(isIts);
    if (its.length === 0) return 'nobody';
    return its.every(({ uid }) => uid === 0 || uid === this.#uid) ? 'trusted' : 'other';
  }
}

type Trust = 'trusted' | 'other' | 'nobody';

/** A closed socket cannot be distinguished from another user's. */
function causeOf(trust: Trust): DropCause | undefined {
  return trust === 'trusted' ? undefined : 'other-user';
}

function endsOf(socket: Socket): { readonly here: SocketAddress; readonly there: SocketAddress } {
  const { localAddress = '', localPort = 0, remoteAddress = '', remotePort = 0 } = socket;
  return {
    here: { host: unmapped(localAddress), port: localPort },
    there: { host: unmapped(remoteAddress), port: remotePort },
  };
}

function isSame(one: SocketAddress, other: SocketAddress): boolean {
  return one.port === other.port && one.host === other.host;
}

/** Whether a socket bound to `local` receives traffic for `address`. */
function isReachable(local: SocketAddress, address: SocketAddress): boolean {
  return local.port === address.port && (local.host === address.host || isWildcard(local.host));
}
