import { Socket } from 'node:net';

/** Covers TIME_WAIT on the other host, and the time until the server asks about the port. */
const CLOSED_RETENTION_MS = 600_000;

const recorders = new Set<AgentPorts>();
let isConnectWrapped = false;

/**
 * The source ports of the TCP connections that this process opens. The kernel lists a closed
 * connection without its owner, so nothing else separates a collector or a probe from a client.
 */
export class AgentPorts {
  readonly #nowMs: () => number;
  readonly #open = new Set<{ readonly port: number }>();
  /** When each port was last closed, oldest first. */
  readonly #closedMs = new Map<number, number>();
  #startedMs: number | undefined;

  /** @param nowMs a monotonic clock */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get recordedMs(): number {
    return this.#startedMs === undefined ? 0 : this.#nowMs() - this.#startedMs;
  }

  start(): void {
    wrapConnect();
    this.#startedMs = this.#nowMs();
    recorders.add(this);
  }

  stop(): void {
    recorders.delete(this);
  }

  /** Those that are open, or were in the last ten minutes. */
  recent(): Set<number> {
    this.#expire();
    return new Set([...this.#closedMs.keys(), ...[...this.#open].map(({ port }) => port)]);
  }

  /** @param socket just connected */
  record(socket: Socket): void {
    const port = socket.localPort;
    if (port === undefined) return;
    const entry = { port };
    this.#open.add(entry);
    socket.once('close', () => {
      this.#open.delete(entry);
      this.#closedMs.delete(port);
      this.#closedMs.set(port, this.#nowMs());
      this.#expire();
    });
  }

  #expire(): void {
    const oldestMs = this.#nowMs() - CLOSED_RETENTION_MS;
    for (const [port, closedMs] of this.#closedMs) {
      if (closedMs >= oldestMs) return;
      this.#closedMs.delete(port);
    }
  }
}

/** The diagnostics channel `net.client.socket` misses TLS and `new Socket()` in Node.js 20. */
function wrapConnect(): void {
  if (isConnectWrapped) return;
  isConnectWrapped = true;
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
    // First, because another listener may close the socket at once.
    this.prependOnceListener('connect', () => {
      for (const recorder of recorders) recorder.record(this);
    });
    return Reflect.apply(connect, this, args);
  };
}
