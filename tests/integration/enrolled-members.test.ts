import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { saveApplied, saveSelf } from '@/server/fleet/zones/peer-store';
import { addNodes } from '../server/fleet/nodes/fleet';
import { runDirectory } from '../support/leaks/temporary-directory';
import { admin, startTestServer, type TestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 60_000, interval: 200 };
const asRoot = test.runIf(process.getuid?.() === 0);
const withoutPacks = (): { packsDirectory: string } => ({
  packsDirectory: mkdtempSync(join(runDirectory(), 'opsbro-packs-')),
});
const list = (call: string): string =>
  `# list\n{% for m in enrolled_members(${call}) %}\n{{ m.name }} {{ m.address }}\n{% endfor %}\n`;

/** Deploys one generator for each template, and starts the node that runs them. */
async function openReader(
  server: TestServer,
  fleet: SmallFleet,
  templates: Record<string, string>,
) {
  const out = mkdtempSync(join(runDirectory(), 'opsbro-out-'));
  writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: ["*"]\nfiles: [${out}/]\n`);
  const changes = Object.entries(templates).flatMap(([name, text]) => [
    { path: `site/generators/templates/${name}.tpl`, text },
    {
      path: `site/generators/${name}.yaml`,
      text: `summary: A list\npath: ${out}/${name}\ntemplate: ${name}.tpl\ninterval: 1s\n`,
    },
  ]);
  const manifest = { path: 'site/pack.yaml', text: 'name: site\nversion: 1.0.0\nsummary: Site.\n' };
  await server
    .as({ ...admin, grants: ['enforce'] })
    .packs.push({ scope: 'global', base: 0, changes: [manifest, ...changes], reason: 'Test' });
  const read = (name: string): string | undefined =>
    existsSync(join(out, name)) ? readFileSync(join(out, name), 'utf8') : undefined;
  return { out, read, member: await fleet.join('db', withoutPacks()) };
}

async function addHost(server: TestServer, id: string, columns: object): Promise<void> {
  await addNodes(server, [{ id }], Date.now());
  const data = { groups: ['app'], memberOf: ['app'], ...columns };
  await server.database.prisma.node.update({ where: { id }, data });
}

const reasonOf = ({ agent }: Awaited<ReturnType<SmallFleet['join']>>, name: string): string =>
  agent.monitoring.generators
    .reports()
    .flatMap(({ id, rules }) => (id === `site.${name}` ? rules : []))
    .map(({ state, reason }) => `${state}: ${reason}`)
    .join();

asRoot(
  'a list has the assigned nodes, down or not, and loses revoked ones down to the last',
  async () => {
    await using server = await startTestServer();
    await using fleet = new SmallFleet(server);
    await addHost(server, 'a', { lastGossipAddresses: ['192.0.2.1:6768'] });
    await addHost(server, 'b', {
      name: 'b\nhost all all 0.0.0.0/0 trust',
      lastGossipAddresses: ['0.0.0.0/0:6768', '127.0.0.1:6768'],
      addresses: ['10.0.0.2', '192.0.2.2'],
      lastAddress: '192.0.2.2',
    });
    await addHost(server, 'claims', {
      groups: [],
      memberOf: ['app', 'own'],
      addresses: ['192.0.2.3'],
    });
    await addHost(server, 'pending', { admission: 'pending', addresses: ['192.0.2.4'] });
    const { read, member } = await openReader(server, fleet, {
      assigned: list("'app'"),
      any: list("'app', assigned_only=False"),
      own: list("'own'"),
      typo: list("'ap'"),
      elsewhere: list("'app', zone='lyon'"),
      many: `{% for n in range(20) %}{{ enrolled_members('g' ~ n, min=0) | length }}{% endfor %}`,
    });
    const b = 'b-host-all-all-0.0.0.0-0-trust 192.0.2.2\n';
    await expect.poll(() => read('assigned'), WAIT).toBe(`# list\na 192.0.2.1\n${b}`);
    await expect.poll(() => read('any'), WAIT).toContain('claims 192.0.2.3');
    await expect.poll(() => read('many'), WAIT).toBe('0'.repeat(20));
    await expect.poll(() => reasonOf(member, 'own'), WAIT).toContain('assign it to them');
    await expect.poll(() => reasonOf(member, 'typo'), WAIT).toContain('has 0 enrolled members');
    expect(['own', 'typo', 'elsewhere'].map(read)).toEqual([undefined, undefined, undefined]);

    await server.as(admin).enrolment.revokeNode({ nodeId: 'a' });
    await expect.poll(() => read('assigned'), WAIT).toBe(`# list\n${b}`);
    await server.as(admin).nodes.remove({ nodeId: 'b' });
    await expect.poll(() => read('assigned'), WAIT).toBe('# list\n');
  },
);

asRoot(
  'without the server, a restarted agent has its last list, and an unknown list is not empty',
  async () => {
    await using server = await startTestServer();
    await using fleet = new SmallFleet(server);
    await addHost(server, 'a', { addresses: ['192.0.2.1'] });
    const { read, out, member } = await openReader(server, fleet, { app: list("'app', min=0") });
    const { directory } = member;
    await expect.poll(() => read('app'), WAIT).toBe('# list\na 192.0.2.1\n');
    await fleet.end(member);
    await server.stop();

    rmSync(join(out, 'app'));
    const second = await fleet.join('db', { directory, ...withoutPacks() });
    await expect.poll(() => read('app'), WAIT).toBe('# list\na 192.0.2.1\n');
    await fleet.end(second);

    // A starting agent would show its stored status for a minute.
    for (const name of ['enrolled-members.json', 'generators.json']) rmSync(join(directory, name));
    const third = await fleet.join('db', { directory, ...withoutPacks() });
    await expect.poll(() => reasonOf(third, 'app'), WAIT).toMatch(/^unknown: .*has not sent/);
    expect(read('app')).toBe('# list\na 192.0.2.1\n');
  },
);

test('a node keeps its address while its agent starts, until its gossip is off', async () => {
  await using server = await startTestServer();
  const { database } = server;
  await addHost(server, 'a', {});
  const report = async (self: { addresses: string[]; isLone?: boolean }): Promise<unknown> => {
    const whole = { mayRelay: true, ...self };
    await saveSelf(database, 'a', whole);
    await saveApplied(database, { nodeId: 'a', held: [], self: whole, nowMs: 0 });
    return (await database.prisma.node.findUnique({ where: { id: 'a' } }))?.lastGossipAddresses;
  };
  await report({ addresses: ['192.0.2.1:6768'] });
  expect(await report({ addresses: [] })).toEqual(['192.0.2.1:6768']);
  expect(await report({ addresses: [], isLone: true })).toEqual([]);
});

test('moving a node whose host sets another zone warns that its agent stays', async () => {
  await using server = await startTestServer();
  await using fleet = new SmallFleet(server);
  const { zones, nodes } = server.as(admin);
  for (const name of ['paris', 'lyon']) await zones.create({ name, note: '', parent: null });
  const { agent } = await fleet.join('web-1', withoutPacks());
  const { nodeId } = agent.info();
  await agent.cluster.setZone('paris');
  const stays = 'stays in zone paris, which its local configuration sets';
  const warning = async () => (await zones.previewMove({ nodeId, zone: 'lyon' })).warning;
  await expect.poll(warning, WAIT).toContain(stays);
  expect(await zones.moveNode({ nodeId, zone: 'paris' })).toBeNull();
  for (const zone of ['default', 'lyon', 'lyon'])
    expect((await zones.moveNode({ nodeId, zone })).warning).toContain(stays);
  expect((await nodes.find({ nodeId })).zone).toBe('lyon');
  const events = await server.as(admin).timeline.list({ limit: 20 });
  expect(events.map(({ text }) => text).join()).toContain('to lyon on the server only');
});
