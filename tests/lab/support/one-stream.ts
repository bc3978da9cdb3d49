import { connect } from 'node:net';

/**
 * Says all at once to a port of this machine, and hears it out.
 * @returns how many bytes came back
 */
export function sayByStream(port: number, bytes: Uint8Array): Promise<number> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    // Whoever is refused is reset.
    socket.on('error', () => undefined);
    socket.once('close', () => resolve(socket.bytesRead));
    socket.end(bytes).resume();
  });
}
