import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { NewEnrolmentToken } from '@/common/fleet/enrolment';
import { signerOfSeed } from '@/common/node/ed25519';
import { formatJoinString, parseJoinString } from '@/common/protocol/join-string';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { benchmarkTarget } from '../../../support/time-limit';
import { Machine } from './machine';

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());

async function token(wanted: Partial<NewEnrolmentToken> = {}) {
  return server.as(admin).enrolment.create(wanted);
}

async function actionsOf(target: string): Promise<string[]> {
  const rows = await server.database.prisma.auditEntry.findMany({
    where: { target },
    orderBy: { seq: 'asc' },
  });
  return rows.map(({ action }) => action);
}

test.each(['localhost:7788', '127.0.0.1:7788', '[::1]:7788'])(
  'an install command requested from %s still works on other hosts',
  async (reachedAt) => {
    const { url } = server;
    const here = await token({ reachedAt });
    const there = await token({ reachedAt: 'ops.example.org:7788' });
    expect(here.oneLiner).toContain(`'${url}/install.sh'`);
    expect(here.joinString).toMatch(new RegExp(`@${new URL(url).host}$`));
    expect(there.joinString).toMatch(/@ops\.example\.org:7788$/);
  },
);

test('a join string enrols one host with its groups and zone, and is then used up', async () => {
  const { joinString, tokenId } = await token({
    groups: ['web', 'prod'],
    zone: 'lab',
    note: 'shelf 3',
  });
  await using machine = new Machine({ hostname: 'one' });
  const { nodeId, admission } = await machine.join(joinString);
  expect({ nodeId, admission }).toEqual({ nodeId: machine.nodeId, admission: 'active' });
  expect(await server.as(viewer).nodes.find({ nodeId })).toMatchObject({
    hostname: 'one',
    groups: ['prod', 'web'],
    desiredRevision: 1,
    zone: 'lab',
    enrolledBy: 'shelf 3',
    lastAddress: '127.0.0.1',
    admission: 'active',
  });
  await machine.startConnected(server.url);
  await using other = new Machine();
  await expect(other.join(joinString)).rejects.toThrow('its use limit is reached');
  expect(await actionsOf(`node:${nodeId}`)).toEqual(['node.enrol']);
  expect(await actionsOf(`enrolment-token:${tokenId}`)).toEqual([
    'enrolment-token.create',
    'node.enrol-refused',
  ]);
});

test('the same host can repeat a join string without consuming a use', async () => {
  const { joinString, tokenId } = await token({ usesMax: 2 });
  await using machine = new Machine();
  const first = await machine.join(joinString);
  expect(await machine.join(joinString)).toEqual(first);
  const tokens = await server.as(admin).enrolment.tokens();
  expect(tokens.find(({ id }) => id === tokenId)).toMatchObject({ uses: 1, state: 'open' });
});

describe('enrolment is rejected', () => {
  test('with a wrong secret', async () => {
    const join = parseJoinString((await token()).joinString);
    const forged = formatJoinString({ ...join, seed: signerOfSeed(join.seed).publicKey });
    await using machine = new Machine();
    await expect(machine.join(forged)).rejects.toThrow('incorrect secret');
  });

  test('with the join string of another server, without disclosing host data', async () => {
    const join = parseJoinString((await token()).joinString);
    const other = formatJoinString({ ...join, fingerprint: 'x'.repeat(22) });
    await using machine = new Machine({ hostname: 'secretive' });
    await expect(machine.join(other)).rejects.toThrow('The server key has changed');
    const rows = await server.database.prisma.auditEntry.findMany();
    expect(rows.some(({ targetName }) => targetName === 'secretive')).toBe(false);
  });

  test('with a revoked join string', async () => {
    const { joinString, tokenId } = await token();
    await server.as(admin).enrolment.revokeToken({ tokenId });
    await using machine = new Machine();
    await expect(machine.join(joinString)).rejects.toThrow('it was revoked');
  });

  test('with an expired join string', async () => {
    const { joinString, tokenId } = await token();
    await server.database.prisma.enrolmentToken.update({
      where: { id: tokenId },
      data: { expiresAt: new Date(Date.now() - 1) },
    });
    await using machine = new Machine();
    await expect(machine.join(joinString)).rejects.toThrow('it has expired');
  });

  test('from outside the allowed address range', async () => {
    const { joinString } = await token({ addressRange: '10.0.0.0/8' });
    await using machine = new Machine();
    await expect(machine.join(joinString)).rejects.toThrow(
      'it is restricted to 10.0.0.0/8, and this host connects from 127.0.0.1',
    );
  });
});

test('a single-host token lasts at most a day and needs a valid address range', async () => {
  await expect(token({ expiresInMs: 3 * 86_400_000 })).rejects.toThrow('at most one day');
  await expect(token({ addressRange: 'here' })).rejects.toThrow('Invalid address range');
  expect((await token({ expiresInMs: 3 * 86_400_000, usesMax: 2 })).tokenId).not.toBe('');
});

test('the secret of a token is stored nowhere', async () => {
  const { joinString } = await token();
  const { seed } = parseJoinString(joinString);
  const { rows } = await server.database.query<{ row: string }>(
    `SELECT row_to_json(token)::text AS row FROM "EnrolmentToken" token`,
  );
  const stored = rows.map(({ row }) => row).join();
  expect(stored).not.toContain(Buffer.from(seed).toString('hex'));
  expect(stored).not.toContain(Buffer.from(seed).toString('base64url'));
});

test('a host pending approval keeps its data and is admitted once approved', async () => {
  const { joinString } = await token({ needsApproval: true, note: 'guests' });
  await using machine = new Machine({ hostname: 'guest', machineId: 'guest-machine' });
  const { nodeId } = await machine.join(joinString);
  machine.start(server.url);
  await machine.until('waiting');
  expect(machine.uplink.status().reason).toMatch(/^Waiting for approval/);
  machine.uplink.sink.event({ kind: 'collector-state', atMs: Date.now(), text: 'kept meanwhile' });
  const { pending } = await server.as(viewer).enrolment.waiting();
  expect(pending.find((node) => node.nodeId === nodeId)).toMatchObject({
    hostname: 'guest',
    tokenNote: 'guests',
    facts: { os: 'Debian', cpuCount: 2 },
  });
  const { attention } = await server.as(viewer).nodes.overview();
  expect(attention).toContainEqual(expect.objectContaining({ kind: 'node-pending', nodeId }));
  await server.as(admin).enrolment.approve({ nodeId });
  await machine.until('connected');
  await expect
    .poll(async () => (await server.as(viewer).timeline.list({ nodeId })).map(({ text }) => text))
    .toContain('kept meanwhile');
  expect(await actionsOf(`node:${nodeId}`)).toEqual(['node.enrol', 'node.approve']);
  await expect(server.as(admin).enrolment.approve({ nodeId })).rejects.toThrow('is now active');
});

test('a rejected host is informed and cannot rejoin with another join string', async () => {
  await using machine = new Machine();
  const { nodeId } = await machine.join((await token({ needsApproval: true })).joinString);
  machine.start(server.url);
  await machine.until('waiting');
  await server.as(admin).enrolment.refuse({ nodeId });
  await machine.until('refused');
  expect(machine.uplink.status().reason).toMatch(/^This node was revoked: rejected by Ada/);
  await expect(machine.join((await token()).joinString)).rejects.toThrow('opsbro agent rekey');
});

test('a revoked node loses its session immediately and cannot reconnect', async () => {
  await using machine = new Machine();
  const { nodeId } = await machine.join((await token()).joinString);
  await machine.startConnected(server.url);
  const startedMs = performance.now();
  await server.as(admin).enrolment.revokeNode({ nodeId });
  await expect.poll(() => machine.state, { interval: 5 }).not.toBe('connected');
  benchmarkTarget(performance.now() - startedMs, 5_000);
  await machine.until('refused');
  expect(machine.uplink.status().reason).toMatch(/^This node was revoked: revoked by Ada/);
  expect(await server.as(viewer).nodes.find({ nodeId })).toMatchObject({ admission: 'revoked' });
});

test('a node that is being uninstalled revokes itself and no other', async () => {
  await using machine = new Machine();
  await using other = new Machine();
  const { nodeId } = await machine.join((await token()).joinString);
  const { nodeId: otherId } = await other.join((await token()).joinString);
  await machine.startConnected(server.url);
  await machine.uplink.retire();
  const find = (id: string) => server.as(viewer).nodes.find({ nodeId: id });
  expect(await find(nodeId)).toMatchObject({ admission: 'revoked' });
  expect(await find(otherId)).toMatchObject({ admission: 'active' });
  expect(await actionsOf(`node:${nodeId}`)).toContain('node.revoke');
  await machine.until('refused');
  expect(machine.uplink.status().reason).toContain('its agent was uninstalled');
  await expect(machine.uplink.retire()).rejects.toThrow('not connected');
});

test('removing a node deletes its data, and its agent is no longer recognised', async () => {
  await using machine = new Machine({ hostname: 'goner' });
  const { nodeId } = await machine.join((await token()).joinString);
  await machine.startConnected(server.url);
  machine.uplink.sink.event({ kind: 'collector-state', atMs: Date.now(), text: 'was here' });
  await expect
    .poll(async () => (await server.as(viewer).timeline.list({ nodeId })).length, {
      timeout: 10_000,
    })
    .toBeGreaterThan(1);
  await server.as(admin).nodes.remove({ nodeId });
  await expect(server.as(viewer).nodes.find({ nodeId })).rejects.toThrow('not found');
  expect(await server.as(viewer).timeline.list({ nodeId })).toEqual([]);
  await machine.until('refused');
  expect(machine.uplink.status().reason).toMatch(/^Unknown node/);
  expect(await actionsOf(`node:${nodeId}`)).toEqual(['node.enrol', 'node.remove']);
});

test('token subscribers receive events only for the host of that token', async () => {
  const mine = await token();
  const other = await token();
  const news: string[] = [];
  const stopping = new AbortController();
  const watching = (async () => {
    for await (const { name } of server.services.enrolment.watch(mine, stopping.signal)) {
      news.push(name);
    }
  })();
  await using first = new Machine({ hostname: 'theirs' });
  await first.join(other.joinString);
  await using second = new Machine({ hostname: 'mine' });
  await second.join(mine.joinString);
  await expect.poll(() => news).toEqual(['mine']);
  await sleep(20);
  stopping.abort();
  await watching;
  expect(news).toEqual(['mine']);
});
