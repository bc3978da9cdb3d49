import { connect } from 'node:net';

/**
 * Sends the bytes to a local port and reads to the end.
 * @returns the response size in bytes
 */
export function sayByStream(port: number, bytes: Uint8Array): Promise<number> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    // A rejected connection is reset.
    socket.on('error', () => undefined);
    socket.once('close', () => resolve(socket.bytesRead));
    socket.end(bytes).resume();
  });
}
