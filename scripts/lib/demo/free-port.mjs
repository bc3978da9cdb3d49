import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * A port that is currently unused.
 * @param {string} host
 * @param {number} preferred 0 for any
 * @returns {Promise<number>}
 */
export async function freePort(host, preferred = 0) {
  const server = createServer().listen(preferred, host);
  try {
    await once(server, 'listening');
  } catch (error) {
    if (preferred === 0) throw error;
    return freePort(host);
  }
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  server.close();
  await once(server, 'close');
  return port;
}
