import { mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { makeNewIdentity } from '@/agent/uplink/enrol/new-identity';
import { connectServer, type ServerLink } from '@/agent/uplink/server-link';
import { AppError } from '@/common/base/errors';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { Machine } from './machine';

const DETECTED_MS_MAX = 30_000;

let server: TestServer;
let machine: Machine;
let nodeId: string;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  machine = new Machine({ hostname: 'original', machineId: 'first' });
  const { joinString } = await server.as(admin).enrolment.create({});
  nodeId = (await machine.join(joinString)).nodeId;
});
afterEach(() => machine[Symbol.asyncDispose]());

const find = () => server.as(viewer).nodes.find({ nodeId });

async function rowsOf(action: string): Promise<number> {
  return server.database.prisma.auditEntry.count({ where: { action, target: `node:${nodeId}` } });
}

describe('two agents on copies of one data directory', () => {
  test('are quarantined within 30 s; one is chosen and the other becomes a new node', async () => {
    await machine.startConnected(server.url);
    await using copy = machine.copy({ hostname: 'copy', machineId: 'second' });
    const startedMs = performance.now();
    copy.start(server.url);
    await Promise.all([machine.until('refused'), copy.until('refused')]);
    expect(performance.now() - startedMs).toBeLessThan(DETECTED_MS_MAX);
    for (const { uplink } of [machine, copy]) {
      expect(uplink.status().reason).toMatch(/^Duplicate node identity/);
    }
    const { attention } = await server.as(viewer).nodes.overview();
    expect(attention).toContainEqual(expect.objectContaining({ kind: 'node-quarantined', nodeId }));
    const timeline = await server.as(viewer).timeline.list({ nodeId });
    expect(timeline.filter(({ kind }) => kind === 'node-quarantined')).toHaveLength(1);
    expect(await rowsOf('node.quarantine')).toBe(1);

    const { claimants } = await find();
    expect(claimants.map(({ machineId }) => machineId).sort()).toEqual(['first', 'second']);
    const chosen = claimants.find(({ machineId }) => machineId === 'first')?.id ?? '';
    await server.as(admin).enrolment.settle({ nodeId, claimant: chosen });
    await machine.until('connected');
    await expect.poll(() => copy.uplink.status().reason).toMatch(/^Another host was selected/);
    expect(await find()).toMatchObject({ admission: 'active', hostname: 'original' });

    await copy.stop();
    makeNewIdentity(copy.directory);
    const { joinString } = await server.as(admin).enrolment.create({});
    const again = await copy.join(joinString);
    expect(again.nodeId).not.toBe(nodeId);
    await copy.startConnected(server.url);
    expect(machine.state).toBe('connected');
    expect(await rowsOf('node.quarantine')).toBe(1);
  });

  test.each([
    ['never replace a running original', true, { admission: 'quarantined', hostname: 'original' }],
    ['move the node if the original has stopped', false, { admission: 'active', hostname: 'copy' }],
  ])(
    '%s',
    async (_, isRunning, expected) => {
      await machine.startConnected(server.url);
      await using copy = machine.copy({ hostname: 'copy' });
      if (!isRunning) await machine.stop();
      const data = { bootId: 'an earlier boot', lastReportAt: new Date() };
      await server.database.prisma.node.update({ where: { id: nodeId }, data });
      copy.start(server.url);
      await expect
        .poll(() => copy.state, { timeout: 60_000 })
        .toBe(isRunning ? 'refused' : 'connected');
      expect(await find()).toMatchObject(expected);
    },
    90_000,
  );

  test('are detected on the same host, where only the ticket differs', async () => {
    await machine.startConnected(server.url);
    await using copy = machine.copy();
    copy.start(server.url);
    await Promise.all([machine.until('refused'), copy.until('refused')]);
    expect((await find()).admission).toBe('quarantined');
  });
});

test('an old image started while the original is offline is quarantined and can be chosen', async () => {
  const { zones } = server.as(admin);
  await zones.switchGossip({ name: 'default', isOn: true });
  const zoneKeys = async () => (await zones.list()).flatMap(({ keys }) => keys.map(({ id }) => id));
  await machine.startConnected(server.url);
  await using image = machine.copy();
  await machine.stop();
  await machine.startConnected(server.url);
  await machine.stop();
  image.start(server.url);
  await image.until('refused');
  const { claimants } = await find();
  const newest = claimants.at(-1)?.id ?? '';
  const known = await zoneKeys();
  await server.as(admin).enrolment.settle({ nodeId, claimant: newest });
  // The rejected clone still has the old keys.
  expect((await zoneKeys()).filter((id) => !known.includes(id))).toHaveLength(1);
  await image.until('connected');
});

/** Kill points: each step of a session in turn. */
const KILLS: readonly [string, (link: ServerLink) => Partial<ServerLink>][] = [
  ['before it asks for the session', () => ({ open: () => Promise.reject(killed()) })],
  [
    'after the server let it in, before the answer came',
    (link) => ({
      async open(proof) {
        await link.open(proof);
        throw killed();
      },
    }),
  ],
  [
    'after it stored the ticket, before it said so',
    () => ({ confirm: () => Promise.reject(killed()) }),
  ],
  [
    'after it said so, before the answer came',
    (link) => ({
      async confirm(confirmation) {
        await link.confirm(confirmation);
        throw killed();
      },
    }),
  ],
];

function killed(): AppError {
  return new AppError('UNREACHABLE', 'killed');
}

test.each(KILLS)(
  'an agent that is repeatedly killed %s is always readmitted',
  async (_, tamper) => {
    for (let time = 0; time < 3; time++) {
      machine.connect = (url, clock) => {
        const link = connectServer(url, clock);
        return { ...link, ...tamper(link) };
      };
      machine.start(server.url);
      await machine.until('waiting');
      await machine.stop();
      machine.connect = connectServer;
      await machine.startConnected(server.url);
      await machine.stop();
    }
    expect(await rowsOf('node.quarantine')).toBe(0);
  },
);

test('a partially written ticket falls back to the previous one', async () => {
  await machine.startConnected(server.url);
  await machine.stop();
  writeFileSync(join(machine.directory, 'identity/ticket.new'), 'half');
  await machine.startConnected(server.url);
  expect((await find()).admission).toBe('active');
});

test('an agent that cannot store a ticket continues with its current one', async () => {
  await machine.startConnected(server.url);
  await machine.stop();
  const obstacle = join(machine.directory, 'identity/ticket.new');
  mkdirSync(obstacle);
  for (let time = 0; time < 2; time++) {
    await machine.startConnected(server.url);
    await machine.stop();
  }
  const told = machine.log.lines.filter(({ message }) =>
    message.startsWith('failed to save ticket'),
  );
  expect(told).toHaveLength(2);
  rmdirSync(obstacle);
  await machine.startConnected(server.url);
  expect((await find()).admission).toBe('active');
});

describe('node key rotation', () => {
  test('is requested in the UI and invalidates the old key after the first new session', async () => {
    await machine.startConnected(server.url);
    await using former = machine.copy();
    await server.as(admin).enrolment.askNewKey({ nodeId });
    await expect.poll(async () => rowsOf('node.key-rotated')).toBe(1);
    await machine.until('connected');
    expect(machine.nodeId).toBe(nodeId);
    expect(machine.uplink.nodeId).toBe(nodeId);
    expect(await find()).toMatchObject({ keyRotation: 'none', admission: 'active' });
    former.start(server.url);
    await former.until('refused');
    expect(former.uplink.status().reason).toMatch(/^Unknown node/);
  });

  test('loses no key when requested twice before first use', async () => {
    await machine.startConnected(server.url);
    let isHeldUp = false;
    machine.connect = (url, clock) => {
      const link = connectServer(url, clock);
      if (isHeldUp) return { ...link, open: () => Promise.reject(killed()) };
      return {
        ...link,
        async changeKey(proof) {
          await link.changeKey(proof);
          isHeldUp = true;
        },
      };
    };
    await server.as(admin).enrolment.askNewKey({ nodeId });
    await expect.poll(() => isHeldUp).toBe(true);
    await server.as(admin).enrolment.askNewKey({ nodeId });
    machine.connect = connectServer;
    await expect.poll(async () => rowsOf('node.key-rotated')).toBeGreaterThan(0);
    await machine.until('connected');
    expect((await find()).admission).toBe('active');
  });

  test('survives a restore of an older database', async () => {
    await machine.startConnected(server.url);
    const { prisma } = server.database;
    const before = await prisma.node.findUniqueOrThrow({ where: { id: nodeId } });
    machine.uplink.changeKey();
    await expect.poll(async () => rowsOf('node.key-rotated')).toBe(1);
    await machine.until('connected');
    await machine.stop();
    const { publicKey } = before;
    await prisma.node.update({ where: { id: nodeId }, data: { publicKey, nextPublicKey: null } });
    machine.start(server.url);
    await expect.poll(async () => rowsOf('node.key-rotated')).toBe(2);
    await machine.until('connected');
    expect(machine.uplink.nodeId).toBe(nodeId);
    const after = await prisma.node.findUniqueOrThrow({ where: { id: nodeId } });
    expect(Buffer.from(after.publicKey).equals(Buffer.from(publicKey))).toBe(false);
  });

  const STEPS: typeof KILLS = [
    ['before it offers the key', () => ({ changeKey: () => Promise.reject(killed()) })],
    [
      'after the server took it, before the answer came',
      (link) => ({
        async changeKey(proof) {
          await link.changeKey(proof);
          throw killed();
        },
      }),
    ],
  ];

  test.each(STEPS)('leaves an agent that is killed %s with one valid key', async (_, tamper) => {
    machine.connect = (url, clock) => {
      const link = connectServer(url, clock);
      return { ...link, ...tamper(link) };
    };
    await machine.startConnected(server.url);
    machine.uplink.changeKey();
    await machine.until('waiting');
    await machine.stop();
    machine.connect = connectServer;
    machine.start(server.url);
    await expect.poll(async () => rowsOf('node.key-rotated')).toBe(1);
    await machine.until('connected');
    expect(machine.nodeId).toBe(nodeId);
  });
});
