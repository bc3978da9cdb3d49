import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { startDemoAgent } from './demo-agent.mjs';
import { demoPublicKey } from './demo-identity.mjs';
import { openDemoLine } from './demo-line.mjs';
import { DEMO_ZONES, demoNames } from './demo-names.mjs';
import { writeDemoPack } from './demo-pack.mjs';

const STARTS_APART_MS = 150;

/** @typedef {ReturnType<typeof startDemoAgent>} DemoAgent */

/**
 * @typedef {object} DemoFleetOptions
 * @property {number} demo the number of agents
 * @property {string} data the launcher's data directory
 * @property {string} agentUrl the server URL for agents
 * @property {string} serverKey
 * @property {readonly string[]} flags
 * @property {Pick<import('../server-process.mjs').ServerProcess, 'enrol' | 'addZones' | 'demonstrate'>} server
 * @property {(detail: string) => void} say reports progress
 */

/**
 * Starts demo agents that enrol like the local agent and gossip on loopback.
 * @param {DemoFleetOptions} options
 * @returns {AsyncGenerator<DemoAgent, void>} yields each as it starts, so that none is orphaned
 */
export async function* startDemoFleet({ demo: count, data, server, agentUrl, say, ...rest }) {
  server.demonstrate({ agents: count, isPlaying: true, incidents: [], happening: [] });
  await server.addZones(DEMO_ZONES);
  for (const [index, called] of demoNames(count).entries()) {
    say(`${index} of ${count} agents`);
    const directory = join(data, 'demo', called.name);
    writeDemoPack(directory);
    const nodeId = await server.enrol(demoPublicKey(directory), called.name, called.zone);
    const line = await openDemoLine(agentUrl);
    const host = hostOf(index);
    const listen = `${host}:${await freePort(host)}`;
    yield startDemoAgent({ called, directory, nodeId, line, listen, ...rest });
    await new Promise((resolve) => setTimeout(resolve, STARTS_APART_MS));
  }
  say(`${count} agents`);
}

/**
 * Linux routes all of 127.0.0.0/8 to loopback, so each agent can have its own address.
 * @param {number} index
 */
function hostOf(index) {
  return process.platform === 'linux' ? `127.0.1.${index + 1}` : '127.0.0.1';
}

/** A currently unused port. @param {string} host */
async function freePort(host) {
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  server.close();
  await once(server, 'close');
  return port;
}
