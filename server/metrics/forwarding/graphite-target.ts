import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { isMarker } from '@/common/metrics/series/stale-marker';
import { networkErrorText } from '@/common/node/delivery/network-error-text';
import type { ForwardEnd, ForwardedSample, ForwardTarget } from './forward-target';

const TIMEOUT_MS = 30_000;

/**
 * Sends Graphite plaintext over one TCP connection. The protocol has no acknowledgements, so data
 * in the receiver's kernel buffer is lost if it crashes.
 */
export function createGraphiteTarget(at: {
  readonly host: string;
  readonly port: number;
}): ForwardTarget {
  let socket: Socket | undefined;

  async function open(): Promise<Socket> {
    if (socket !== undefined && !socket.destroyed && socket.writable) return socket;
    const opened = connect({ ...at, timeout: TIMEOUT_MS });
    socket = opened;
    // Also closes idle connections. The next batch reconnects.
    opened.on('timeout', () => opened.destroy(new Error('no response')));
    await once(opened, 'connect');
    // The next batch detects failures between batches.
    opened.on('error', () => undefined);
    opened.resume();
    return opened;
  }

  return {
    name: `${at.host}:${at.port}`,
    async send(samples): Promise<ForwardEnd> {
      try {
        const opened = await open();
        await written(opened, samples.map(lineOf).join(''));
        return { is: 'taken' };
      } catch (error) {
        socket?.destroy();
        return { is: 'later', reason: networkErrorText(error) };
      }
    },
    close: () => void socket?.destroy(),
  };
}

function lineOf({ path, value, atMs }: ForwardedSample): string {
  if (isMarker(value)) return '';
  return `${path} ${value} ${Math.floor(atMs / 1_000)}\n`;
}

function written(socket: Socket, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.write(text, (error) => (error ? reject(error) : resolve()));
  });
}
