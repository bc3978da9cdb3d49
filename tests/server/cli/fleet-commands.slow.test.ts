// Covers: server/cli, agent/cli, examples/ansible
import { execFile, spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { createTRPCClient, httpLink } from '@trpc/client';
import superjson from 'superjson';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { AppRouter } from '@/server/api/app-router';
import { readFleet } from '@/server/cli/ansible/read-fleet';
import { apiToken } from '../../support/api-token';
import { type ConsoleRig, startConsoleRig } from '../../support/console-rig';
import { addDocument } from '../fleet/groups/reported-documents';
import { addNodes, type TestNode } from '../fleet/nodes/fleet';

const hasAnsible = spawnSync('ansible-inventory', ['--version']).status === 0;

let rig: ConsoleRig;
let home: string;
beforeAll(async () => {
  rig = await startConsoleRig();
  home = rig.folder({
    opsbro: `#!/bin/sh\nexec '${process.execPath}' '${resolve('dist/agent/opsbro.mjs')}' "$@"\n`,
  });
  chmodSync(join(home, 'opsbro'), 0o755);
});
beforeEach(() => rig.server.database.query('DELETE FROM "Node"'));
afterAll(() => rig[Symbol.asyncDispose]());

/** Runs a command in the manual's example directory. A warning fails the test. */
async function run(line: string, variables = {}): Promise<string> {
  const [program, ...words] = line.split(' ');
  const { stdout, stderr } = await promisify(execFile)(program, words, {
    cwd: 'examples/ansible',
    env: {
      PATH: `${home}:${process.env.PATH}`,
      HOME: home,
      LC_ALL: 'C.UTF-8',
      OPSBRO_DATA: dirname(home),
      ...variables,
    },
    maxBuffer: 2 ** 26,
  });
  expect(stderr).toBe('');
  return stdout;
}

/** Adds Redis servers in Paris. */
async function addFleet(nodes: readonly TestNode[]): Promise<void> {
  await addNodes(
    rig.server,
    nodes.map((node) => ({ ageMs: 0, ...node })),
    Date.now(),
  );
  await rig.server.database.query(`UPDATE "Node" SET zone = 'paris', addresses = '{192.0.2.1}'`);
  for (const { id } of nodes) await addService(id, 'redis');
}

async function addService(nodeId: string, name: string, health = 'passing'): Promise<void> {
  const role = {
    id: `${name}.service`,
    name,
    pack: name,
    health,
    reason: '',
    sinceMs: 1,
    isDetected: true,
  };
  await addDocument(rig.server, nodeId, ['role', role.id], role);
}

test('"nodes" and "monitors" act on the fleet', async () => {
  await addFleet([{ id: 'web-1' }]);
  await rig.api.monitors.save({ name: 'backup', definition: { type: 'heartbeat', period: '1d' } });
  expect(await run('opsbro nodes')).toMatch(/^web-1 /m);
  expect(JSON.parse(await run('opsbro nodes list --json'))).toMatchObject([{ name: 'web-1' }]);
  expect(JSON.parse(await run('opsbro monitors --json'))).toMatchObject([{ name: 'backup' }]);
  await run('opsbro monitors pause backup');
  expect(await run('opsbro monitors')).toMatch(/^backup +paused/m);
  expect(await run('opsbro monitors --help')).toContain('set-secret');
}, 60_000);

test('an alias of a server command is accepted, but not listed', async () => {
  expect(await run('opsbro help server')).not.toContain('service-remove');
  expect(await run('opsbro server service-remove --help')).toContain('"service-uninstall"');
});

test("a viewer's token with the documented scopes can read the inventory", async () => {
  await addFleet([{ id: 'a' }]);
  await addService('a', 'nginx', 'failing');
  const headers = {
    authorization: `Bearer ${await apiToken(rig.server, ['nodes:read', 'roles:read'])}`,
  };
  await rig.server.database.query(`UPDATE "User" SET role = 'viewer'`);
  const link = httpLink({ url: `${rig.server.url}/api/trpc`, transformer: superjson, headers });
  expect(await readFleet(createTRPCClient<AppRouter>({ links: [link] }))).toMatchObject([
    { id: 'a', zone: 'paris', services: ['nginx', 'redis'] },
  ]);
});

test.each([
  [['192.0.2.1', '192.0.2.9'], '192.0.2.9'],
  [['192.0.2.1'], '192.0.2.1'],
  [['127.0.1.1', '2001:db8::7'], '2001:db8::7'],
  [['::1', '::ffff:127.0.0.1', '0.0.0.0', '-v', '{{ 7 * 7 }}'], undefined],
])('of the addresses %j, ansible_host is %s', async (addresses, expected) => {
  await addFleet([{ id: 'a' }]);
  await rig.server.database.prisma.node.updateMany({
    data: { addresses, lastAddress: '192.0.2.9' },
  });
  const { stdout } = await rig.run('ansible-inventory', '--host', 'a');
  expect(JSON.parse(stdout).ansible_host?.__ansible_unsafe).toBe(expected);
  expect((await rig.run('ansible-inventory', '--no-address')).stdout).not.toContain('ansible_host');
});

test('a role is listed under the name that each node gives it', async () => {
  await addFleet([{ id: 'a' }, { id: 'b' }]);
  await rig.server.database.query(
    `UPDATE "NodeDocument" SET json = json - 'name' WHERE "nodeId" = 'b'`,
  );
  expect(JSON.parse((await rig.run('ansible-inventory')).stdout)).toMatchObject({
    service_redis: { hosts: ['a'] },
    service_redis_service: { hosts: ['b'] },
  });
});

test('an unknown host is an error', async () => {
  expect(await rig.run('ansible-inventory', '--host', 'a')).toMatchObject({ code: 1, stdout: '' });
});

test('the manual quotes the inventory script', () => {
  expect(readFileSync('docs/guides/ansible.md', 'utf8')).toContain(
    readFileSync('examples/ansible/opsbro.sh', 'utf8'),
  );
});

describe.skipIf(!hasAnsible)('Ansible', { timeout: 180_000 }, () => {
  test('accepts an empty fleet', async () => {
    expect(await run('ansible-inventory --graph')).toContain('@opsbro:');
  });

  test('lists admitted agents by group, zone and service', async () => {
    await addFleet([
      { id: 'a', name: 'web-1', groups: ['web'], detected: ['debian::12'] },
      { id: 'b', name: 'twin', detected: ['web'] },
      { id: 'c', name: 'twin', ageMs: 3_600_000 },
      { id: 'd', name: 'group_web', hostname: 'all' },
      { id: 'switch' },
      ...(['pending', 'revoked', 'quarantined'] as const).map((id) => ({ id, admission: id })),
    ]);
    await rig.server.database.query(`UPDATE "Node" SET "deviceState" = 'live' WHERE id = 'switch'`);
    await rig.server.database.query(`UPDATE "Node" SET zone = '' WHERE id = 'a'`);
    await addService('b', 'shop-api', 'failing');
    const { _meta, all: _all, ...groups } = JSON.parse(await run('ansible-inventory --list'));
    const hosts = Object.keys(groups).map((name) => [name, groups[name].hosts.sort().join(' ')]);
    expect(Object.fromEntries(hosts)).toEqual({
      opsbro: 'node_b node_c node_d web-1',
      assigned_web: 'web-1',
      group_web: 'node_b web-1',
      group_debian_12: 'web-1',
      zone_default: 'web-1',
      zone_paris: 'node_b node_c node_d',
      service_redis: 'node_b node_c node_d web-1',
      service_shop_api: 'node_b',
    });
  });

  test('never evaluates what a node reports', async () => {
    const text = '{{ 1111 * 3 }}';
    const os = '{% if true %}Linux{% endif %}';
    await addFleet([{ id: 'a', hostname: text, os, agentVersion: text, detected: [text] }]);
    await rig.server.database.prisma.node.updateMany({ data: { addresses: [text] } });
    await addService('a', text);
    expect(await run('ansible-playbook report.yaml')).toContain(`${text} runs ${os}`);
    const variables = await run('ansible all -m debug -a var=hostvars[inventory_hostname]');
    expect(variables.split(text)).toHaveLength(7);
    expect(variables).not.toContain('3333');
  });

  test('fails instead of using a partial inventory', async () => {
    await addFleet([{ id: 'a' }]);
    const OPSBRO_TOKEN = await apiToken(rig.server, ['nodes:read']);
    const remote = { OPSBRO_DATA: home, OPSBRO_URL: rig.server.url, OPSBRO_TOKEN };
    await expect(run('ansible-playbook report.yaml', remote)).rejects.toThrow(/scope\s+roles:read/);
  });

  test('lists all of 2,001 nodes', async () => {
    const names = Array.from({ length: 2_001 }, (_, at) => `web-${at}`).sort();
    await addFleet(names.map((id) => ({ id, groups: ['web'], ageMs: 3_600_000 })));
    const inventory = JSON.parse(await run('ansible-inventory --list'));
    expect(Object.keys(inventory._meta.hostvars).sort()).toEqual(names);
    for (const group of ['opsbro', 'group_web', 'zone_paris', 'service_redis'])
      expect(inventory[group].hosts.sort()).toEqual(names);
  });
});
