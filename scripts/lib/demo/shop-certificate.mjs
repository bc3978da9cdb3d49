import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:https';
import { promisify } from 'node:util';
import { freePort } from './free-port.mjs';

const PORT = 8443;
const REQUEST =
  'req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=shop.example -keyout - -out -';

/**
 * Redirects HTTPS to the shop, so that the demo has a certificate to observe. Its key is not stored.
 * @param {string} address
 * @param {string} shopUrl
 * @param {string} cwd where an `openssl` that does not know `-` as its output would write
 * @returns {Promise<{ target: string, close(): void } | undefined>} undefined without `openssl`
 */
export async function openHttpsRedirect(address, shopUrl, cwd) {
  const made = await promisify(execFile)('openssl', REQUEST.split(' '), { cwd }).catch(
    () => undefined,
  );
  if (!made?.stdout.includes('PRIVATE KEY')) return undefined;
  const port = await freePort(address, PORT);
  const server = createServer({ key: made.stdout, cert: made.stdout }, (_, response) =>
    response.writeHead(302, { location: shopUrl }).end(),
  ).listen(port, address);
  await once(server, 'listening');
  return { target: `${address}:${port}`, close: () => server.close().closeAllConnections() };
}
