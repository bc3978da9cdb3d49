import type { Duplex } from 'node:stream';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { TunnelGate, TunnelOpening, TunnelRequester } from './tunnel-wire';

/** A relay's tunnel limits. */
export interface TunnelLimits {
  readonly streams: number;
  /** Per requester. */
  readonly streamsEach: number;
  /**
   * Per stream, in both directions combined. The stream is then closed and its agent reconnects.
   */
  readonly streamBytes: number;
  /** Idle timeout in both directions. An agent reports every ten seconds. */
  readonly idleMs: number;
  /** Maximum chained relays. */
  readonly hops: number;
}

const TUNNEL_LIMITS: TunnelLimits = {
  streams: 256,
  streamsEach: 4,
  streamBytes: 2 ** 32,
  idleMs: 90_000,
  hops: 4,
};

export interface TunnelEndpointOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly limits?: Partial<TunnelLimits>;
  /** Whether this agent is a relay at the moment. */
  readonly isRelay: () => boolean;
  /** Whether its own session with its server is open. */
  readonly isConnected: () => boolean;
  /** Connects to this agent's server over its own route. No other target is possible. */
  readonly dialServer: (hops: number) => Duplex;
}

/** Tunnel traffic since startup. */
export interface TunnelCounts {
  readonly open: number;
  readonly passed: number;
  readonly declined: number;
  readonly bytesUp: number;
  readonly bytesDown: number;
}

/**
 * The relay side of a tunnel. Forwards traffic from an agent without a route to this agent's
 * server. The traffic is end-to-end TLS and opaque to the relay.
 */
export class TunnelEndpoint implements TunnelGate {
  readonly #options: TunnelEndpointOptions;
  readonly #limits: TunnelLimits;
  readonly #open = new Map<Duplex, TunnelRequester>();
  #passed = 0;
  #declined = 0;
  #bytesUp = 0;
  #bytesDown = 0;

  constructor(options: TunnelEndpointOptions) {
    this.#options = options;
    this.#limits = { ...TUNNEL_LIMITS, ...options.limits };
  }

  counts(): TunnelCounts {
    return {
      open: this.#open.size,
      passed: this.#passed,
      declined: this.#declined,
      bytesUp: this.#bytesUp,
      bytesDown: this.#bytesDown,
    };
  }

  refusal(from: TunnelRequester, { hops }: TunnelOpening): string | undefined {
    const reason = this.#whyNot(from, hops);
    if (reason !== undefined) this.#declined += 1;
    return reason;
  }

  pass(from: TunnelRequester, { hops }: TunnelOpening, stream: Duplex): void {
    const { log } = this.#options;
    const server = this.#options.dialServer(hops + 1);
    this.#open.set(stream, from);
    this.#passed += 1;
    const cancelWatch = this.#watch(stream, server);
    const end = () => {
      this.#open.delete(stream);
      cancelWatch();
      stream.destroy();
      server.destroy();
    };
    for (const each of [stream, server]) {
      each.once('close', end);
      each.on('error', (error) => {
        log.debug('tunnel failed', { from: from.address, reason: messageOf(error) });
      });
    }
    stream.pipe(server);
    server.pipe(stream);
  }

  /** Closes all tunnels, on shutdown or when this agent stops being a relay. */
  stop(): void {
    for (const stream of this.#open.keys()) stream.destroy();
  }

  #whyNot({ seal, address }: TunnelRequester, hops: number): string | undefined {
    const { isRelay, isConnected } = this.#options;
    if (!isRelay()) return 'This agent is not a relay.';
    if (hops >= this.#limits.hops) return `Limit of ${this.#limits.hops} relay hops exceeded.`;
    if (!isConnected()) return 'This relay cannot reach its server either.';
    if (this.#open.size >= this.#limits.streams) return 'This relay is at capacity.';
    const ofAsker = [...this.#open.values()].filter((other) =>
      seal === '' ? hostOf(other.address) === hostOf(address) : other.seal === seal,
    );
    if (ofAsker.length >= this.#limits.streamsEach) return 'Too many open tunnels from this node.';
    return undefined;
  }

  /** Counts traffic, and closes streams that are idle or exceed their byte limit. */
  #watch(stream: Duplex, server: Duplex): Cancel {
    const { clock } = this.#options;
    const { idleMs, streamBytes } = this.#limits;
    let bytes = 0;
    let lastMs = clock.nowMs();
    let cancel: Cancel = () => undefined;
    const count = (chunk: Buffer) => {
      bytes += chunk.length;
      lastMs = clock.nowMs();
      if (bytes > streamBytes) stream.destroy();
    };
    stream.on('data', (chunk) => {
      this.#bytesUp += chunk.length;
      count(chunk);
    });
    server.on('data', (chunk) => {
      this.#bytesDown += chunk.length;
      count(chunk);
    });
    const look = () => {
      const restMs = lastMs + idleMs - clock.nowMs();
      if (restMs <= 0) stream.destroy();
      else cancel = clock.after(restMs, look);
    };
    look();
    return () => cancel();
  }
}

function hostOf(address: string): string {
  return address.replace(/:\d+$/, '');
}
