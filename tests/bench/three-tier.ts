/**
 * Builds examples/three-tier on four bare Debian 13 hosts, then the same site with ansible-core on
 * four more. Needs root, ansible-core and the tools of the host tests.
 *
 *     npm run bench -- three-tier
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { must } from '../hosts/support/run';
import { ThreeTier } from '../hosts/support/three-tier';
import { until } from '../scripts/launched';
import { measure, sizeOf } from './site-measures';

const PLAYBOOK_FOLDER = 'tests/bench/three-tier';
const PASSWORD = 'a password for the benchmark';
const REPEATS = 3;

function untilServing(site: ThreeTier): Promise<unknown> {
  return until('both hosts serve', async () => (await site.serving()).length === 2, 300_000);
}

async function measureOpsBro(): Promise<void> {
  console.log(`OpsBro: ${sizeOf('examples/three-tier/packs')}`);
  await using site = new ThreeTier();
  await site.boot(189);
  await site.publish('1.0.0');
  const packs = async (words: string, input?: string): Promise<void> => {
    const { code, output } = await site.pipeline(`opsbro packs ${words} --remote`, input);
    assert.equal(code, 0, output);
  };
  const push = 'push packs --reason Orders';
  await measure('install the agents and bootstrap Raft', () => site.enrol(resolve('dist/agent')));
  await measure('build', async () => {
    await packs(`${push} --wait --secret-file orders.db_password=-`, PASSWORD);
    await untilServing(site);
  });
  await measure('no change, inspected again', () => packs(`${push} --wait`), REPEATS);
}

async function measureAnsible(): Promise<void> {
  console.log(`ansible-core: ${sizeOf(PLAYBOOK_FOLDER)}`);
  await using site = new ThreeTier();
  await site.boot(190);
  await site.publish('1.0.0');
  const [key, inventory] = ['key', 'inventory.json'].map((name) => join(site.directory, name));
  await must('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', key);
  const publicKey = readFileSync(`${key}.pub`, 'utf8').trim();
  await site.onEach(`mkdir -p /root/.ssh; echo '${publicKey}' >/root/.ssh/authorized_keys`);
  const children: Record<string, { hosts: object }> = {};
  for (const { name, address } of site.hosts) {
    const [group] = name.split('-');
    children[group] = { hosts: { ...children[group]?.hosts, [name]: { ansible_host: address } } };
  }
  const vars = {
    ...site.release,
    db_password: PASSWORD,
    ansible_user: 'root',
    ansible_python_interpreter: '/usr/bin/python3',
    ansible_pipelining: true,
    ansible_ssh_common_args: `-F/dev/null -i${key} -oStrictHostKeyChecking=accept-new -oUserKnownHostsFile=${key}.hosts`,
  };
  writeFileSync(inventory, JSON.stringify({ all: { vars, children } }));
  const play = () =>
    must(
      ...['env', 'LC_ALL=C.UTF-8', `HOME=${site.directory}`, 'ansible-playbook'],
      ...['--inventory', inventory, join(PLAYBOOK_FOLDER, 'playbook.yaml')],
    );
  await measure('build', () => play().then(() => untilServing(site)));
  const playUnchanged = async () => assert.doesNotMatch(await play(), /changed=[1-9]/);
  await measure('no change, inspected again', playUnchanged, REPEATS);
}

await measureAnsible();
await measureOpsBro();
