/**
 * Builds examples/website on three bare Debian 13 hosts, then the same site with ansible-core on
 * three more. Needs root, ansible-core and the tools of the host tests.
 *
 *     npm run bench -- website
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../hosts/support/run';
import { Website } from '../hosts/support/website';
import { until } from '../scripts/launched';
import { measure, sizeOf } from './site-measures';

const PLAYBOOK_FOLDER = 'tests/bench/website';
const NGINX_TEMPLATE = 'generators/templates/nginx.tpl';
const REPEATS = 3;
/** Long enough for HAProxy to mark both backends as down. */
const OUTAGE_MS = 8_000;

function untilServing(site: Website, hosts = 'web-1,web-2'): Promise<unknown> {
  return until(`"${hosts}" serve the site`, async () => (await site.serving()) === hosts, 300_000);
}

async function measureOpsBro(): Promise<void> {
  console.log(`OpsBro: ${sizeOf('examples/website')}`);
  await using site = new Website();
  await site.boot(182);
  const server = await site.startServer(resolve('dist/agent'));
  const packs = (...words: string[]) =>
    must(process.execPath, 'dist/server/cli.mjs', 'packs', ...words, '--data', site.directory);
  const push = (...flags: string[]) => packs('push', site.packs, '--reason', 'Website', ...flags);
  await measure('install the agents and bootstrap Raft', () => site.enrol(server));
  await measure('build', async () => {
    await push();
    await packs('secrets', 'set', 'website', 'tls_pem', '--file', site.pem);
    await push('--wait');
    await untilServing(site);
  });
  assert.deepEqual(await site.canAdminister('oncall'), [true, true, true]);
  await measure('no change, inspected again', () => push('--wait'), REPEATS);
  site.edit(NGINX_TEMPLATE, '{{ parameters.port }}', '8444');
  await push('--wait');
  await untilServing(site, '');
  await sleep(OUTAGE_MS);
  site.edit(NGINX_TEMPLATE, '8444', '{{ parameters.port }}');
  await measure('correct a wrong port', () => Promise.all([push(), untilServing(site)]));
}

/** @returns the inventory's path */
function writeInventory(site: Website): string {
  const [first, second, balancer] = site.hosts.map(({ name, address }) => ({
    [name]: { ansible_host: address },
  }));
  const vars = {
    ansible_user: 'root',
    ansible_python_interpreter: '/usr/bin/python3',
    ansible_pipelining: true,
    ansible_ssh_common_args: site.sshOptions.join(' '),
    public_key: site.publicKey,
    tls_pem: site.pem,
  };
  const groups = { web: { hosts: { ...first, ...second } }, balancer: { hosts: balancer } };
  const path = join(site.directory, 'inventory.json');
  writeFileSync(path, JSON.stringify({ all: { vars, children: groups } }));
  return path;
}

async function measureAnsible(): Promise<void> {
  console.log(`ansible-core: ${sizeOf(PLAYBOOK_FOLDER)}`);
  await using site = new Website();
  await site.boot(183);
  await site.onEach(`mkdir -p /root/.ssh; echo '${site.publicKey}' >/root/.ssh/authorized_keys`);
  const words = [
    ...['LC_ALL=C.UTF-8', `HOME=${site.directory}`, 'ansible-playbook'],
    ...['--inventory', writeInventory(site), join(PLAYBOOK_FOLDER, 'playbook.yaml')],
  ];
  const play = () => must('env', ...words);
  await measure('build', () => play().then(() => untilServing(site)));
  assert.deepEqual(await site.canAdminister('oncall'), [true, true, true]);
  const playUnchanged = async () => assert.doesNotMatch(await play(), /changed=[1-9]/);
  await measure('no change, inspected again', playUnchanged, REPEATS);
}

await measureOpsBro();
await measureAnsible();
