import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../set-up.mjs';

/** The collectors of a demo agent. Others would only duplicate this host's data. */
const COLLECTED = new Set(['cpustats', 'memory', 'loadaverage', 'system', 'diskusage']);
const INTERVAL = '20s';

/** Role, group and description. */
const ROLES = [
  ['website', 'web', 'Public website'],
  ['orders', 'shop | queue', 'Order processing'],
  ['database', 'db', 'Order database'],
];

/**
 * Writes a demo agent's files: a few collectors, a check that can be made to fail, and roles.
 * @param {string} directory its data directory
 */
export function writeDemoPack(directory) {
  const pack = join(directory, 'packs/local/demo');
  for (const folder of ['checks', 'roles']) {
    mkdirSync(join(pack, folder), { recursive: true, mode: 0o700 });
  }
  const collectors = collectorNames().map((name) =>
    COLLECTED.has(name) ? `  ${name}: { interval: ${INTERVAL} }` : `  ${name}: { enabled: no }`,
  );
  writeFileSync(join(directory, 'agent.yaml'), `collectors:\n${collectors.join('\n')}\n`);
  writeFileSync(
    join(pack, 'pack.yaml'),
    'name: demo\nversion: 1.0.0\nsummary: Checks and roles for simulated incidents.\n',
  );
  writeFileSync(
    join(pack, 'checks/orders.yaml'),
    `summary: Order processing. The demo makes this check fail periodically.
critical_if: "file_exists('${redFile(directory)}')"
critical_output: No orders processed in the last minute
ok_output: Orders are being processed
`,
  );
  for (const [name, group, summary] of ROLES) {
    writeFileSync(
      join(pack, `roles/${name}.yaml`),
      `summary: ${summary}\ngroup: ${group}\nhealthy_if: "{{checks.demo.orders.state}} == 'ok'"\n`,
    );
  }
  setDemoCheck(directory, false);
}

/** @param {string} directory @param {boolean} isRed */
export function setDemoCheck(directory, isRed) {
  if (isRed) writeFileSync(redFile(directory), '');
  else rmSync(redFile(directory), { force: true });
}

/** @param {string} directory */
function redFile(directory) {
  return join(directory, 'orders-fail');
}

function collectorNames() {
  const packs = join(root, 'dist/agent/packs');
  return readdirSync(packs, { recursive: true, encoding: 'utf8' }).flatMap((path) => {
    const [, name] = /^[^/]+\/collectors\/([a-z0-9_]+)\.mjs$/.exec(path) ?? [];
    return name === undefined ? [] : [name];
  });
}
