import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/**
 * A proxy between an agent and its server that can be disconnected.
 * @param {string} server its address
 */
export async function openDemoLine(server) {
  const { protocol, hostname, port } = new URL(server);
  const host = hostname.replace(/^\[|\]$/g, '');
  /** @type {Set<import('node:net').Socket>} */
  const sockets = new Set();
  let isCut = false;
  const line = createServer((near) => {
    if (isCut) return void near.destroy();
    const far = connect({ host, port: Number(port) });
    pass(near, far);
    pass(far, near);
  }).listen(0, '127.0.0.1');
  await once(line, 'listening');
  const address = /** @type {import('node:net').AddressInfo} */ (line.address());

  /** @param {import('node:net').Socket} from @param {import('node:net').Socket} to */
  function pass(from, to) {
    sockets.add(from);
    from.on('error', () => to.destroy());
    from.once('close', () => {
      sockets.delete(from);
      to.destroy();
    });
    from.pipe(to);
  }

  const drop = () => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    /** The server URL for the agent. */
    url: `${protocol}//127.0.0.1:${address.port}`,
    cut() {
      isCut = true;
      drop();
    },
    mend() {
      isCut = false;
    },
    close() {
      line.close();
      drop();
    },
  };
}
