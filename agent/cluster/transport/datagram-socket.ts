import { createSocket, type Socket } from 'node:dgram';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type SocketAddress, unmapped } from './socket-address';

/** Absorbs bursts. Doubling it would double latency during a flood without reducing loss. */
const RECEIVE_BUFFER_BYTES = 1024 * 1024;

export interface DatagramHandlers {
  message(bytes: Buffer, from: SocketAddress): void;
  /** Receives the system's error for a failed send. */
  failed(reason: string): void;
}

/** A UDP socket for numeric IPv4 and IPv6 addresses. Errors are emitted, never thrown. */
export class DatagramSocket {
  readonly #socket: Socket;
  readonly #isVersion6: boolean;
  readonly #handlers: DatagramHandlers;
  /** Shared, to avoid allocating a callback per packet. */
  readonly #sent = (error: Error | null): void => {
    if (error !== null) this.#handlers.failed(error.message);
  };
  #isClosed = false;

  private constructor(socket: Socket, isVersion6: boolean, handlers: DatagramHandlers) {
    this.#socket = socket;
    this.#isVersion6 = isVersion6;
    this.#handlers = handlers;
    socket.on('error', (error) => handlers.failed(error.message));
    socket.on('message', (bytes, { address, port }) =>
      handlers.message(bytes, { host: unmapped(address), port }),
    );
  }

  /** @throws the system's error, such as EADDRINUSE */
  static async open(
    { host, port }: SocketAddress,
    handlers: DatagramHandlers,
    { isShared = false } = {},
  ): Promise<DatagramSocket> {
    const isVersion6 = isIP(host) === 6;
    const socket = createSocket({
      type: isVersion6 ? 'udp6' : 'udp4',
      reuseAddr: isShared,
      // Addresses are already numeric, so no lookup is needed.
      lookup: (name, _options, done) => done(null, name, isVersion6 ? 6 : 4),
    });
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.bind({ address: host, port, exclusive: true }, () => {
        socket.off('error', reject);
        resolve();
      });
    }).catch((error) => {
      // A failed bind leaves the descriptor open.
      socket.close();
      throw error;
    });
    enlarge(socket);
    return new DatagramSocket(socket, isVersion6, handlers);
  }

  get port(): number {
    return this.#socket.address().port;
  }

  /** Best effort. */
  send(bytes: Uint8Array, { host, port }: SocketAddress): void {
    const target = this.#targetOf(host);
    if (target === undefined || this.#isClosed) return;
    this.#socket.send(bytes, port, target, this.#sent);
  }

  /** Enables sending to multicast and broadcast addresses where the host supports them. */
  enableBroadcast(): void {
    attempt(() => this.#socket.setBroadcast(true));
    attempt(() => this.#socket.setMulticastTTL(1));
  }

  /** Receives a multicast group on every network that supports it. */
  joinGroup(group: string): void {
    attempt(() => this.#socket.addMembership(group));
    // The call above covers only the network of the default route.
    attempt(() => {
      for (const one of Object.values(networkInterfaces()).flat()) {
        if (one?.family === 'IPv4') attempt(() => this.#socket.addMembership(group, one.address));
      }
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#socket.close();
  }

  #targetOf(host: string): string | undefined {
    const version = isIP(host);
    if (version === 0 || (version === 6 && !this.#isVersion6)) return undefined;
    return version === 4 && this.#isVersion6 ? `::ffff:${host}` : host;
  }
}

function enlarge(socket: Socket): void {
  attempt(() => socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES));
}

/** Ignores options that the host does not support. */
function attempt(act: () => void): void {
  try {
    act();
  } catch {
    // For example, a container without multicast or a lower system limit.
  }
}
