import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { demoHost, demoNames } from './demo-names.mjs';
import { freePort } from './free-port.mjs';
import { openHttpsRedirect } from './shop-certificate.mjs';
import { GOOD_RELEASE, SHOP_PORT } from './shop-pack.mjs';
import { openBalancer, ShopServer } from './shop-servers.mjs';

const BALANCER_PORT = 8000;

/** @typedef {import('./shop-pack.mjs').WebNode & { server: ShopServer }} RunningWebNode */
/** @typedef {Awaited<ReturnType<typeof openShopSite>>} ShopSite */

/**
 * Writes the shop's files, and starts its web servers and load balancer on loopback.
 * @param {{ site: string, demo: number }} options
 * @param {() => void} onChange called when a web server starts, stops or changes its port
 */
export async function openShopSite({ site, demo }, onChange) {
  const directory = publicDirectory(site);
  const releases = publicDirectory(join(directory, 'releases'));
  writeFileSync(join(releases, `${GOOD_RELEASE}.txt`), `Demo shop ${GOOD_RELEASE}\n`);
  const names = demoNames(demo);
  const backendsPath = join(publicDirectory(join(directory, 'lb-1')), 'backends.conf');
  const port = await freePort(demoHost(0), BALANCER_PORT);
  const balancer = await openBalancer(backendsPath, { address: demoHost(0), port });
  const https = await openHttpsRedirect(demoHost(0), balancer.url, directory);
  /** @type {RunningWebNode[]} */
  const nodes = [];
  for (const [index, { name, groups }] of names.entries()) {
    if (!groups.includes('web')) continue;
    const address = demoHost(index);
    const own = publicDirectory(join(directory, name));
    // Every agent sees all sockets of this host, and recognises its own by the port.
    const node = {
      name,
      address,
      directory: own,
      port: await freePort(address, SHOP_PORT + index),
    };
    const path = join(own, 'shop.conf');
    writeFileSync(path, `port=${node.port}\nrelease=${GOOD_RELEASE}\ndebug=false\n`);
    chmodSync(path, 0o644);
    nodes.push({ ...node, server: new ShopServer(node, releases, onChange) });
  }
  return {
    ...{ directory, backendsPath, balancer, https, nodes },
    close() {
      balancer.close();
      https?.close();
      for (const { server } of nodes) server.close();
    },
  };
}

/**
 * Edits a node's configuration behind the agent's back.
 * @param {RunningWebNode} node
 */
export async function moveToWrongPort({ address, port, directory }) {
  const path = join(directory, 'shop.conf');
  const wrong = await freePort(address, 9000 + (port % 1000));
  writeFileSync(path, readFileSync(path, 'utf8').replace(/^port=.*$/m, `port=${wrong}`));
}

/** Agents show diffs only of files that all users can read. @param {string} path @returns {string} */
function publicDirectory(path) {
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o755);
  return path;
}
