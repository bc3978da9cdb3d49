import { connect } from 'node:net';

export interface Exchange {
  /** The start of the response, as latin1. */
  readonly head: string;
  readonly sizeBytes: number;
  /** Time until the peer closed. */
  readonly tookMs: number;
}

const HEAD_LENGTH = 2_000;
const SILENCE_MS_MAX = 2_000;

/**
 * Sends raw bytes and waits for the peer to close, counting the whole response.
 * @param staysOpen idle until the peer closes; otherwise this side ends once a response starts
 */
export function exchange(port: number, bytes: Buffer, staysOpen = false): Promise<Exchange> {
  const startedMs = performance.now();
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    let timer: NodeJS.Timeout | undefined;
    let head = '';
    let sizeBytes = 0;
    socket.on('data', (piece) => {
      if (!staysOpen) socket.end();
      sizeBytes += piece.length;
      if (head.length < HEAD_LENGTH) head += piece.toString('latin1', 0, HEAD_LENGTH);
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(timer);
      resolve({ head, sizeBytes, tookMs: performance.now() - startedMs });
    });
    socket.write(bytes);
    // The server waits for the rest of a partial request, so signal EOF.
    if (!staysOpen) timer = setTimeout(() => socket.end(), SILENCE_MS_MAX);
  });
}
