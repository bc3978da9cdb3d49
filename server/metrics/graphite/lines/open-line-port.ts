import { createServer, type Socket } from 'node:net';
import { AppError } from '@/common/base/errors';
import type { ReceivedCounts } from '../../storage/received-counts';
import { LineIntake, type LineIntakeDeps } from './line-intake';
import { LineReader } from './line-reader';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

export interface LinePort {
  /** The bound port. */
  readonly port: number;
  /** Closes all connections and flushes their lines. */
  close(): Promise<void>;
}

const CONNECTIONS_MAX = 1_000;
/** Enough for a relay, while preventing a leaking sender from using all connections. */
const CONNECTIONS_PER_ADDRESS_MAX = 250;

/**
 * A pickle message starts with a four-byte length whose first byte is zero. Plaintext never does.
 */
const PICKLE_ANSWER =
  'The pickle protocol is not supported. Send lines: name value time. In carbon-relay: DESTINATION_PROTOCOL = line.\n';

/**
 * Listens for carbon's plaintext protocol, which has no authentication or encryption.
 * @throws {AppError} INVALID if the address cannot be bound
 */
export async function openLinePort(at: ListenAddress, deps: LineIntakeDeps): Promise<LinePort> {
  /** Maps sockets to their remote addresses. */
  const sockets = new Map<Socket, string | undefined>();
  const { refusedConnections } = deps.counts;
  let isFull = false;
  const intake = new LineIntake(deps, (isFullNow) => {
    if (isFull === isFullNow) return;
    isFull = isFullNow;
    for (const socket of sockets.keys()) isFull ? socket.pause() : socket.resume();
  });
  const server = createServer((socket) => {
    const surplus = exceededLimit([...sockets.values()], socket.remoteAddress);
    if (surplus !== undefined) {
      refusedConnections[surplus] += 1;
      socket.destroy();
      return;
    }
    sockets.set(socket, socket.remoteAddress);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', () => socket.destroy());
    receive(socket, intake, refusedConnections);
    if (isFull) socket.pause();
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', ({ message }) => {
      reject(new AppError('INVALID', `OPSBRO_LISTEN_GRAPHITE: ${message}.`));
    });
    server.listen(at.port, at.host, resolve);
  });
  const { port } = server.address() as { readonly port: number };
  return {
    port,
    async close() {
      server.close();
      for (const socket of sockets.keys()) socket.destroy();
      await intake.finish();
    },
  };
}

/** @returns the limit that another connection would exceed, if any */
function exceededLimit(addresses: readonly (string | undefined)[], from: string | undefined) {
  if (addresses.length >= CONNECTIONS_MAX) return 'too-many';
  const own = addresses.filter((address) => address === from);
  return own.length >= CONNECTIONS_PER_ADDRESS_MAX ? 'too-many-of-address' : undefined;
}

function receive(
  socket: Socket,
  intake: LineIntake,
  refused: ReceivedCounts['refusedConnections'],
): void {
  const reader = new LineReader(intake);
  let isNew = true;
  socket.on('data', (piece: Buffer) => {
    const isPickle = isNew && piece[0] === 0;
    isNew = false;
    if (!isPickle && reader.read(piece)) return;
    refused[isPickle ? 'pickle' : 'line-too-long'] += 1;
    socket.removeAllListeners('data');
    socket.end(isPickle ? PICKLE_ANSWER : '');
  });
  socket.on('end', () => reader.finish());
}
