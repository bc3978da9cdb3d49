import { createServer, type Server, type Socket } from 'node:net';
import type { Host } from '../host';
import { type Intake, LINE_BYTES_MAX } from './intake';
import { type ListenAddress, listenText } from './listen-address';
import { portError } from './port-error';
import type { OpenPort } from './udp-port';

export interface TcpPortOptions {
  readonly clock: Pick<Host, 'nowMs'>;
  readonly intake: Intake;
  /** Inspects a connection's first bytes. Returns a rejection message for another protocol. */
  readonly refuse?: (bytes: Buffer) => string | undefined;
}

export interface TcpPort extends OpenPort {
  readonly connections: number;
  closeIdle(): void;
}

const CONNECTIONS_MAX = 256;
const CONNECTIONS_PER_SENDER_MAX = 64;
/** Relays keep their connection open and may be idle for a while. */
const IDLE_MS_MAX = 600_000;
const LINE_FEED = 10;

/**
 * Passes complete lines to the intake.
 * @throws {Error} with a readable message if the port cannot be opened
 */
export async function openTcpPort(
  wanted: ListenAddress,
  options: TcpPortOptions,
): Promise<TcpPort> {
  const senders = new Set<Sender>();
  const server = createServer((socket) => {
    const source = socket.remoteAddress ?? '';
    const own = [...senders].filter((sender) => sender.source === source).length;
    socket.on('error', () => socket.destroy());
    if (senders.size >= CONNECTIONS_MAX || own >= CONNECTIONS_PER_SENDER_MAX) {
      options.intake.refuse('too_many_connections', source, 'a connection');
      socket.destroy();
      return;
    }
    const sender = new Sender(socket, source, options);
    senders.add(sender);
    socket.on('close', () => senders.delete(sender));
  });
  await listening(server, wanted);
  server.on('error', () => undefined);
  server.unref();
  const { address, port } = server.address() as ListenAddress;
  return {
    at: { address, port },
    get connections() {
      return senders.size;
    },
    closeIdle() {
      for (const sender of senders) sender.closeIfIdle();
    },
    close() {
      server.close();
      for (const sender of senders) sender.close();
    },
  };
}

async function listening(server: Server, { address, port }: ListenAddress): Promise<void> {
  try {
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host: address, port, exclusive: true }, resolve);
    });
  } catch (error) {
    throw portError(`TCP ${listenText({ address, port })}`, error);
  }
  server.removeAllListeners('error');
}

/** One connection and its incomplete line. */
class Sender {
  readonly source: string;
  readonly #socket: Socket;
  readonly #options: TcpPortOptions;
  #rest: Buffer = Buffer.alloc(0);
  #isNew = true;
  #seenMs: number;

  constructor(socket: Socket, source: string, options: TcpPortOptions) {
    this.source = source;
    this.#socket = socket;
    this.#options = options;
    this.#seenMs = options.clock.nowMs();
    socket.unref();
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
    // The last line may be unterminated.
    socket.on('end', () => options.intake.packet(this.#rest, source));
  }

  close(): void {
    this.#socket.destroy();
  }

  closeIfIdle(): void {
    if (this.#options.clock.nowMs() - this.#seenMs > IDLE_MS_MAX) this.close();
  }

  #receive(piece: Buffer): void {
    const { clock, intake, refuse } = this.#options;
    this.#seenMs = clock.nowMs();
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    const answer = this.#isNew ? refuse?.(bytes) : undefined;
    this.#isNew = false;
    if (answer !== undefined) {
      intake.refuse('not_supported', this.source, answer);
      this.#part(`${answer}\n`);
      return;
    }
    const end = bytes.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) intake.packet(bytes.subarray(0, end), this.source);
    // Copied, because a view would retain the whole socket buffer.
    this.#rest = Buffer.from(bytes.subarray(end));
    if (this.#rest.length <= LINE_BYTES_MAX) return;
    intake.refuse('too_long', this.source, this.#rest.toString('utf8', 0, 80));
    this.#part('');
  }

  /**
   * Sends the reason, if any, and discards input until the next run closes the connection. Closing
   * immediately could lose the message.
   */
  #part(words: string): void {
    this.#rest = Buffer.alloc(0);
    this.#seenMs = Number.NEGATIVE_INFINITY;
    this.#socket.removeAllListeners('data');
    this.#socket.end(words);
  }
}
