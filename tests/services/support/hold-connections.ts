import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** Keeps idle connections open to exhaust the connection limit of a local test server. */
export async function holdConnections(port: number, count: number): Promise<Disposable> {
  const sockets: Socket[] = [];
  while (sockets.length < count) {
    const socket = connect({ port, host: '127.0.0.1' }).on('error', () => undefined);
    sockets.push(socket);
    await once(socket, 'connect');
  }
  return {
    [Symbol.dispose]() {
      for (const socket of sockets) socket.destroy();
    },
  };
}
