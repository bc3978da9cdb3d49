// The host's own agent is in the default zone, the parent of the demo's zones. With gossip there,
// it would open a port on all of this host's addresses, so that lasts only as long as the demo.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { consoleApi } from './console-api.mjs';
import { freePort } from './free-port.mjs';

const ZONE = 'default';

/** It survives a crash, so that the next start restores the zone. @type {(data: string) => string} */
const markerOf = (data) => join(data, 'demo/enabled-gossip');

/**
 * Lets the host's agent join the demo's cluster, unless its zone has gossip or other nodes.
 * @param {string} data the launcher's data directory
 * @returns {Promise<string[]>} the agent's flags, which keep its gossip on loopback
 */
export async function joinDemoCluster(data) {
  const api = consoleApi(data);
  /** @type {{ name: string, hasGossip: boolean }[]} */
  const zones = await api.query('zones.list');
  /** @type {{ zone: string }[]} */
  const nodes = await api.query('nodes.inventory');
  const isAlone = nodes.filter(({ zone }) => (zone || ZONE) === ZONE).length <= 1;
  if (!isAlone || zones.some(({ name, hasGossip }) => name === ZONE && hasGossip)) return [];
  mkdirSync(join(data, 'demo'), { recursive: true, mode: 0o700 });
  writeFileSync(markerOf(data), '');
  await api.mutate('zones.switchGossip', { name: ZONE, isOn: true });
  return [
    '--gossip-listen',
    `127.0.0.1:${await freePort('127.0.0.1')}`,
    '--gossip-profile',
    'local',
  ];
}

/**
 * Disables the gossip that a demo enabled. After a failure, the next start tries again.
 * @param {string} data
 * @returns {Promise<void>}
 */
export async function leaveDemoCluster(data) {
  if (!existsSync(markerOf(data))) return;
  try {
    await consoleApi(data).mutate('zones.switchGossip', { name: ZONE, isOn: false });
    rmSync(markerOf(data));
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    process.stderr.write(`Failed to disable the demo's gossip in zone ${ZONE}: ${message}\n`);
  }
}
