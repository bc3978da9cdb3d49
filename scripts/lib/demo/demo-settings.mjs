import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../set-up.mjs';

/** The collectors of a demo agent. Others would only duplicate this host's data. */
const COLLECTED = new Set(['cpustats', 'memory', 'loadaverage', 'system', 'diskusage']);
const INTERVAL = '20s';
/** Read-only sources of Inventory, Updates and Access, at their usual intervals. */
const INVENTORY = new Set(['packages', 'package_updates', 'privileges']);

/**
 * Writes a demo agent's local settings.
 * @param {string} directory its data directory, which also holds its allowlist
 * @param {{ dns: { address: string, port: number }, siteDirectory: string, hasInventory: boolean }} options
 */
export function writeDemoSettings(directory, { dns, siteDirectory, hasInventory }) {
  const baseline = join(directory, 'packs/local/baseline');
  mkdirSync(baseline, { recursive: true, mode: 0o700 });
  // Every agent would audit the same host.
  writeFileSync(join(baseline, 'parameters.yaml'), 'look: false\n');
  const names = collectorNames().filter((name) => !(hasInventory && INVENTORY.has(name)));
  const collectors = names.map((name) =>
    COLLECTED.has(name) ? `  ${name}: { interval: ${INTERVAL} }` : `  ${name}: { enabled: no }`,
  );
  writeFileSync(
    join(directory, 'agent.yaml'),
    `dns: ${JSON.stringify(dns)}\ncollectors:\n${collectors.join('\n')}\n`,
  );
  const allowlist = {
    enforce: ['file-line', 'file-content', 'file-block', 'file-rights', 'generator'],
    files: [`${siteDirectory}/`],
  };
  writeFileSync(join(directory, 'allowlist.yaml'), JSON.stringify(allowlist), { mode: 0o600 });
}

/** @returns {string[]} */
function collectorNames() {
  const packs = join(root, 'dist/agent/packs');
  return readdirSync(packs, { recursive: true, encoding: 'utf8' }).flatMap((path) => {
    const [, name] = /^[^/]+\/collectors\/([a-z0-9_]+)\.mjs$/.exec(path) ?? [];
    return name === undefined ? [] : [name];
  });
}
