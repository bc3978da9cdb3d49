import { connect as connectTcp, type Socket } from 'node:net';
import { addressText, type ServiceAddress } from './service-address';
import { ServiceError, serviceError } from './service-error';

export interface Exchange {
  readonly to: ServiceAddress;
  /** Sent immediately; empty if the server sends first. */
  readonly request: string;
  /** Whether the response is complete. If absent, the service must close the connection. */
  readonly isWhole?: (answer: Buffer) => boolean;
  /** A longer response is an error. */
  readonly bytesMax?: number;
  readonly signal: AbortSignal;
}

const BYTES_MAX = 1_048_576;

/**
 * Sends one request on a new TCP, TLS or Unix socket connection.
 * @throws {ServiceError}
 */
export async function exchange(wanted: Exchange): Promise<Buffer> {
  const { to, signal } = wanted;
  const where = addressText(to);
  if (signal.aborted) throw serviceError(where, signal.reason, signal);
  const socket = await open(to);
  const giveUp = () => socket.destroy(new Error('timed out'));
  signal.addEventListener('abort', giveUp);
  if (signal.aborted) giveUp();
  try {
    return await answerOn(socket, wanted);
  } catch (cause) {
    throw serviceError(where, cause, signal);
  } finally {
    signal.removeEventListener('abort', giveUp);
    socket.destroy();
  }
}

async function open(to: ServiceAddress): Promise<Socket> {
  if ('path' in to) return connectTcp({ path: to.path });
  const { host, port, tls } = to;
  if (tls === undefined) return connectTcp({ host, port });
  const { connect } = await import('node:tls');
  return connect({ host, port, servername: /^[\d.:]+$/.test(host) ? '' : host, ...tls });
}

function answerOn(
  socket: Socket,
  { to, request, isWhole, bytesMax = BYTES_MAX }: Exchange,
): Promise<Buffer> {
  const where = addressText(to);
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  return new Promise((resolve, reject) => {
    socket.on('error', reject);
    socket.on('data', (piece: Buffer) => {
      pieces.push(piece);
      sizeBytes += piece.length;
      if (sizeBytes > bytesMax) {
        const message = `${where} returned more than ${bytesMax} bytes`;
        reject(new ServiceError('broken', message));
      } else if (isWhole?.(Buffer.concat(pieces))) resolve(Buffer.concat(pieces));
    });
    socket.on('close', () => {
      const message = `${where} closed the connection before responding`;
      if (isWhole === undefined && sizeBytes > 0) resolve(Buffer.concat(pieces));
      else reject(new ServiceError('broken', message));
    });
    if (request !== '') socket.write(request);
  });
}
