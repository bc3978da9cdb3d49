import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import { until } from '../scripts/launched';
import { CutCable } from '../support/cut-cable';
import { openTestDatabase, type TestDatabase } from '../support/test-database';
import { startTestServer, type TestServer, viewer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

type Member = Awaited<ReturnType<SmallFleet['join']>>;

const PATIENCE_MS = 120_000;
const olga: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator' };
const cable = new CutCable();

let database: TestDatabase;
let server: TestServer;
let fleet: SmallFleet;
let near: Member;
let far: Member;

const api = () => server.as({ ...olga, grants: ['enforce'] }).compliance;
const fileOf = (name: string) => join(fleet.owner, name, 'written');
const reasonOn = ({ agent }: Member) => agent.monitoring.enforcement.pause.reason();
const confirmedBy = (count: number) =>
  until(`${count} confirm`, async () => (await api().killSwitch()).confirmed === count);

/** Joins an agent with one rule that requires a file. */
function joinWithRule(name: string, url: string): Promise<Member> {
  const packsDirectory = join(fleet.owner, name, 'packs');
  const pack = join(packsDirectory, 'own');
  mkdirSync(join(pack, 'compliance'), { recursive: true });
  writeFileSync(join(pack, 'pack.yaml'), 'name: own\nversion: 1.0.0\nsummary: x\n');
  const rule = `rule: {file-content: {file: ${fileOf(name)}, content: x}}`;
  writeFileSync(
    join(pack, 'compliance/file.yaml'),
    `summary: x\nmode: enforce\ninterval: 1h\n${rule}\n`,
  );
  return fleet.join(name, { url, packsDirectory });
}

async function drift({ agent }: Member, name: string) {
  await agent.monitoring.compliance.settled();
  rmSync(fileOf(name), { force: true });
  return (await agent.monitoring.compliance.run('own.file')).rules[0];
}

beforeAll(async () => {
  database = await openTestDatabase();
  server = await startTestServer({ database });
  await cable.open(server.port);
  fleet = new SmallFleet(server);
  writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: ["*"]\nfiles: [${fleet.owner}/]\n`);
  near = await joinWithRule('near', server.url);
  far = await joinWithRule('far', cable.url);
  await until('one gossips', () => near.agent.cluster.membership !== undefined);
  await until('both are connected', () =>
    [near, far].every(({ uplink }) => uplink.status().state === 'connected'),
  );
  far.agent.cluster.setServerSeeds(near.agent.cluster.membership?.self.metadata.addresses ?? []);
  const isJoined = ({ agent: { cluster } }: Member) => cluster.membership?.members().length === 2;
  await until('they gossip', () => [near, far].every(isJoined));
}, PATIENCE_MS);

afterAll(async () => {
  await fleet?.[Symbol.asyncDispose]();
  await cable[Symbol.asyncDispose]();
  await server?.stop();
  await database?.close();
});

test(
  'a waiver reaches only its node, and the rule remediates when it ends',
  async () => {
    const why = { reason: 'by hand', owner: 'Olga', expiresMs: Date.now() + 3_600_000 };
    const { id } = await api().waive({ rules: 'own.file', nodeId: near.uplink.nodeId, ...why });
    const { waivers } = near.agent.monitoring.enforcement;
    await until('it is told', () => waivers.compliance('own.file', '') !== undefined);
    expect((await drift(near, 'near'))?.reason).toContain('waived');
    expect((await drift(far, 'far'))?.state).toBe('fixed');
    await api().endWaiver({ id });
    await until('it is mended', () => existsSync(fileOf('near')));
  },
  PATIENCE_MS,
);

test(
  'a pause reaches a disconnected node, which confirms after reconnecting',
  async () => {
    cable.silence();
    await server.as(olga).compliance.pause({ reason: 'bad push' });
    await until('it holds', () => reasonOn(far) !== undefined);
    expect((await drift(far, 'far'))?.reason).toBe('the fleet is paused by Olga: bad push');
    await confirmedBy(1);
    expect(await server.as(viewer).compliance.killSwitch()).toMatchObject({
      ...{ pause: { by: 'Olga', reason: 'bad push' }, nodes: 2 },
      unconfirmed: [{ name: 'far' }],
    });
    cable.cut();
    cable.mend();
    await confirmedBy(2);
  },
  PATIENCE_MS,
);

test(
  'a database that predates the pause recovers it from the nodes',
  async () => {
    await database.query('TRUNCATE "FleetSwitch", "NodeSwitch"');
    near.agent.changeKey();
    await until('it knows', async () => (await api().killSwitch()).pause?.by === 'Olga');
    await confirmedBy(2);
    expect(existsSync(fileOf('far'))).toBe(false);
  },
  PATIENCE_MS,
);

test(
  'a pause outlives the server, needs the enforce permission to end and is audited',
  async () => {
    await server.stop();
    server = await startTestServer({ database, port: server.port });
    expect((await api().killSwitch()).pause?.reason).toBe('bad push');
    await expect(server.as(olga).compliance.resume()).rejects.toThrow('"enforce"');
    await api().resume();
    await until('it is mended', () => existsSync(fileOf('far')));
    await confirmedBy(2);
    await expect(api().resume()).rejects.toThrow('not paused');
    const { rows } = await database.query<{ action: string }>(
      `SELECT action FROM "AuditEntry" WHERE target = 'fleet:all' ORDER BY seq`,
    );
    expect(rows.map(({ action }) => action)).toEqual([
      'fleet.pause',
      'fleet.pause',
      'fleet.resume',
    ]);
  },
  PATIENCE_MS,
);
