import { join } from 'node:path';
import { consoleApi } from './console-api.mjs';
import { startDemoAgent } from './demo-agent.mjs';
import { demoPublicKey } from './demo-identity.mjs';
import { openDemoLine } from './demo-line.mjs';
import { DEMO_ZONES, demoHost, demoNames, SITE_SIZE } from './demo-names.mjs';
import { writeDemoSettings } from './demo-settings.mjs';
import { freePort } from './free-port.mjs';
import { writeOrderCheck } from './order-check.mjs';

const STARTS_APART_MS = 150;
const DNS_PORT = 6766;

/** @typedef {ReturnType<typeof startDemoAgent> & { dns: { address: string, port: number } }} DemoAgent */

/**
 * @typedef {object} DemoFleetOptions
 * @property {number} demo the number of agents
 * @property {string} data the launcher's data directory
 * @property {string} [site] the directory of the shop's files; by default in `data`
 * @property {string} agentUrl the server URL for agents
 * @property {string} serverKey
 * @property {boolean} hasShop
 * @property {readonly string[]} flags
 * @property {Pick<import('../server-process.mjs').ServerProcess, 'enrol' | 'demonstrate'>} server
 * @property {(detail: string) => void} say reports progress
 */

/**
 * Starts demo agents that enrol like the local agent and gossip on loopback.
 * @param {DemoFleetOptions} options
 * @returns {AsyncGenerator<DemoAgent, void>} yields each as it starts, so that none is orphaned
 */
export async function* startDemoFleet(options) {
  const {
    demo: count,
    data,
    site = join(data, 'site'),
    server,
    agentUrl,
    say,
    hasShop,
    ...rest
  } = options;
  server.demonstrate({ agents: count, isPlaying: false, incidents: [], happening: [] });
  const names = demoNames(count);
  await addZones(consoleApi(data), new Set(names.map(({ zone }) => zone)));
  for (const [index, called] of names.entries()) {
    say(`${index} of ${count} agents`);
    const directory = join(data, 'demo', called.name);
    const host = demoHost(index);
    const dns = { address: host, port: await freePort(host, index === 0 ? DNS_PORT : 0) };
    const hasInventory = hasShop && index < SITE_SIZE;
    writeDemoSettings(directory, { dns, siteDirectory: join(site, called.name), hasInventory });
    writeOrderCheck(directory, !hasShop);
    const nodeId = await server.enrol(demoPublicKey(directory), called.name, called.zone);
    const line = await openDemoLine(agentUrl);
    const listen = `${host}:${await freePort(host)}`;
    yield Object.assign(startDemoAgent({ called, directory, nodeId, line, listen, ...rest }), {
      dns,
    });
    await new Promise((resolve) => setTimeout(resolve, STARTS_APART_MS));
  }
  say(`${count} agents`);
}

/**
 * @param {import('./console-api.mjs').ConsoleApi} api
 * @param {ReadonlySet<string>} used
 */
async function addZones(api, used) {
  /** @type {{ name: string }[]} */
  const existing = await api.query('zones.list');
  for (const zone of DEMO_ZONES.filter(({ name }) => used.has(name))) {
    if (!existing.some(({ name }) => name === zone.name)) await api.mutate('zones.create', zone);
    await api.mutate('zones.switchGossip', { name: zone.name, isOn: true });
  }
}
