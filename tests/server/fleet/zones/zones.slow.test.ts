import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ZoneRow } from '@/common/fleet/zone';
import { systemClock } from '@/common/node/system-clock';
import { zoneKeyName } from '@/common/node/zone-key-id';
import { openZoneSecret } from '@/server/fleet/zones/zone-secret';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { ZoneAgent, type ZoneAgentOptions } from './zone-agent';

const HOUR_MS = 3_600_000;

let server: TestServer;
let agents: ZoneAgent[];

beforeEach(async () => {
  server = await startTestServer();
  agents = [];
});

afterEach(async () => {
  for (const agent of agents) await agent[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function startAgent(hostname: string, options: ZoneAgentOptions = {}): Promise<ZoneAgent> {
  const agent = await ZoneAgent.start(server, hostname, options);
  agents.push(agent);
  return agent;
}

const zones = () => server.as(admin).zones;

async function zone(name: string): Promise<ZoneRow> {
  const found = (await zones().list()).find((row) => row.name === name);
  if (found === undefined) throw new Error(`there is no zone ${name}`);
  return found;
}

/** Number of nodes that have confirmed their keys. */
async function confirmations(): Promise<number> {
  return server.database.prisma.node.count({ where: { zoneKeysAt: { not: null } } });
}

/** Nested zones with gossip: the internet, two sites and a rack in one of them. */
async function stack(): Promise<void> {
  await zones().create({ name: 'internet', note: 'the public side', parent: null });
  await zones().create({ name: 'lyon', note: '', parent: 'internet' });
  await zones().create({ name: 'paris', note: '', parent: 'internet' });
  await zones().create({ name: 'cabinet', note: '', parent: 'lyon' });
  for (const name of ['internet', 'lyon', 'paris', 'cabinet']) {
    await zones().switchGossip({ name, isOn: true });
  }
}

async function until(isSo: () => Promise<boolean> | boolean): Promise<void> {
  await expect.poll(isSo).toBe(true);
}

describe('an agent session delivers', () => {
  test('only the keys of its zone, plus those of child zones if it may relay', async () => {
    await stack();
    const member = await startAgent('member', { zone: 'lyon' });
    const relay = await startAgent('relay', { zone: 'lyon', mayRelay: true });
    const top = await startAgent('top', { zone: 'internet', mayRelay: true });
    await until(() => [member, relay, top].every(({ orders }) => orders !== undefined));
    expect(Object.keys(member.rings)).toEqual(['lyon']);
    expect(Object.keys(relay.rings)).toEqual(['lyon', 'cabinet']);
    expect(Object.keys(top.rings)).toEqual(['internet', 'lyon', 'paris']);
    expect(member.orders?.zone).toBe('lyon');
    expect(member.orders?.zones.map(({ name }) => name)).toEqual(['internet', 'lyon', 'cabinet']);
    expect(member.rings.lyon).toEqual(top.rings.lyon);
  });

  test('no keys before gossip is enabled or after it is disabled', async () => {
    const agent = await startAgent('lone');
    await until(() => agent.orders !== undefined);
    expect(agent.orders).toEqual({
      zone: 'default',
      zones: [{ name: 'default', parent: null }],
      rings: [],
      peers: [],
    });
    await zones().switchGossip({ name: 'default', isOn: true });
    await until(() => agent.rings.default?.length === 1);
    await zones().switchGossip({ name: 'default', isOn: false });
    await until(() => agent.rings.default === undefined);
  });

  test('the keys of the new zone instead of the old ones after a move', async () => {
    await stack();
    const agent = await startAgent('mover', { zone: 'paris' });
    await until(() => agent.rings.paris !== undefined);
    await zones().moveNode({ nodeId: agent.machine.nodeId, zone: 'cabinet' });
    await until(() => agent.rings.cabinet !== undefined);
    expect(Object.keys(agent.rings)).toEqual(['cabinet']);
    const { nodeId } = agent.machine;
    expect((await server.as(viewer).nodes.find({ nodeId })).zone).toBe('cabinet');
    const told = await server.as(viewer).timeline.list({ nodeId });
    expect(told.map(({ text }) => text)).toContain('was moved from zone paris to cabinet');
  });

  test('addresses of reporting peers in its zone and of relay candidates above it', async () => {
    await stack();
    await startAgent('one', { zone: 'lyon', addresses: ['192.0.2.1:6768'] });
    await startAgent('stranger', { zone: 'paris', addresses: ['192.0.2.2:6768'] });
    await startAgent('above', { zone: 'internet', addresses: ['192.0.2.3:6768'], mayRelay: true });
    await startAgent('aloof', { zone: 'internet', addresses: ['192.0.2.4:6768'] });
    await until(async () => {
      const { rows } = await server.as(viewer).nodes.list({});
      return rows.every(({ lastReportMs }) => lastReportMs !== null);
    });
    const asking = await startAgent('asking', { zone: 'lyon' });
    await until(() => asking.orders !== undefined);
    const addresses = asking.orders?.peers.map(({ address }) => address);
    expect(addresses?.sort()).toEqual(['192.0.2.1:6768', '192.0.2.3:6768']);
  });
});

describe('key rotation', () => {
  test('advances when all reporting nodes have and then use the key, and offline nodes catch up', async () => {
    await zones().switchGossip({ name: 'default', isOn: true });
    const [first, second] = [await startAgent('first'), await startAgent('second')];
    const offline = await startAgent('away');
    await until(() => agents.every(({ rings }) => rings.default?.length === 1));
    const [oldKey] = (await zone('default')).keys;
    await until(async () => (await confirmations()) === 3);
    await offline.machine.stop();
    await server.database.query(
      `UPDATE "Node" SET "lastReportAt" = $2, "zoneKeysAt" = $2 WHERE id = $1`,
      [offline.machine.nodeId, new Date(0)],
    );

    second.confirms = false;
    await zones().rotateKey({ name: 'default' });
    await until(() => first.rings.default?.length === 2);
    const [, newKey] = (await zone('default')).keys;
    expect(first.rings.default).toEqual([`${oldKey?.id} use`, `${newKey?.id} accept`]);
    await until(async () => (await zone('default')).change?.confirmed === 1);
    expect((await zone('default')).change).toMatchObject({
      step: 'install',
      awaited: 1,
      awaitedNodes: [{ name: 'second' }],
    });

    second.confirms = true;
    await second.machine.stop();
    await second.connect(server);
    await until(async () => (await zone('default')).change === null);
    expect(await zone('default')).toMatchObject({ keys: [{ id: newKey?.id, step: 'used' }] });
    await until(() => first.rings.default?.length === 1);
    expect(first.rings.default).toEqual([`${newKey?.id} use`]);

    expect(offline.rings.default).toEqual([`${oldKey?.id} use`]);
    await offline.connect(server);
    await until(() => offline.rings.default?.[0] === `${newKey?.id} use`);
  });

  test('waits for an unreporting node that peers reach, but not for a dead one', async () => {
    await zones().switchGossip({ name: 'default', isOn: true });
    const [silent, gone] = [await startAgent('silent'), await startAgent('gone')];
    await until(async () => (await confirmations()) === 2);
    for (const [agent, peerState, lastSeenMs] of [
      [silent, 'alive', 0],
      [gone, 'dead', systemClock.wallMs()],
    ] as const) {
      agent.confirms = false;
      await agent.machine.stop();
      await server.database.query(
        `UPDATE "Node" SET "peerState" = $2, "peerConfirmedAt" = $3, "lastReportAt" = $4, "zoneKeysAt" = $4
         WHERE id = $1`,
        [agent.machine.nodeId, peerState, new Date(lastSeenMs), new Date(lastSeenMs)],
      );
    }
    await zones().rotateKey({ name: 'default' });
    const awaited = (await zone('default')).change?.awaitedNodes.map(({ name }) => name);
    expect(awaited).toContain('silent');
    expect(awaited).not.toContain('gone');
  });

  test.each(['revoke', 'remove'] as const)(
    'starts when a node is blocked (%s) and excludes that node',
    async (how) => {
      await stack();
      const shutOut = await startAgent('shut-out', { zone: 'lyon', mayRelay: true });
      const other = await startAgent('other', { zone: 'lyon' });
      await until(async () => (await confirmations()) === 2);
      const before = [...(await zone('lyon')).keys, ...(await zone('cabinet')).keys];
      const [paris] = (await zone('paris')).keys;
      // It also has the key of the rotation in progress.
      shutOut.confirms = false;
      await zones().rotateKey({ name: 'lyon' });
      await until(() => shutOut.rings.lyon?.length === 2);
      const known = Object.values(shutOut.rings)
        .flat()
        .map((line) => line.split(' ')[0]);
      const { nodeId } = shutOut.machine;
      if (how === 'remove') await server.as(admin).nodes.remove({ nodeId });
      else await server.as(admin).enrolment.revokeNode({ nodeId });
      await until(async () => (await zone('lyon')).change === null);
      await until(async () => (await zone('cabinet')).change === null);
      const after = [...(await zone('lyon')).keys, ...(await zone('cabinet')).keys];
      expect(before).toHaveLength(2);
      expect(after.map(({ step }) => step)).toEqual(['used', 'used']);
      for (const { id } of after) expect(known).not.toContain(id);
      expect((await zone('paris')).keys).toEqual([paris]);
      await until(() => other.rings.lyon?.join() === `${after[0]?.id} use`);
      expect(Object.values(shutOut.rings).flat().join()).not.toContain(after[0]?.id);
    },
  );

  describe('while a relay-only node is offline', () => {
    let offline: ZoneAgent;
    let oldKey: string | undefined;

    /** Its peers consider it dead, as during a reboot. */
    async function leaveBehind(silentMs: number): Promise<void> {
      await zones().switchGossip({ name: 'default', isOn: true });
      offline = await startAgent('away');
      await startAgent('up');
      await until(async () => (await confirmations()) === 2);
      oldKey = (await zone('default')).keys[0]?.id;
      await offline.machine.stop();
      const heardAt = new Date(systemClock.wallMs() - silentMs);
      await server.database.query(
        `UPDATE "Node" SET through = 'relay', "peerState" = 'dead', "peerConfirmedAt" = $3,
           "lastReportAt" = $2, "zoneKeysAt" = $2 WHERE id = $1`,
        [offline.machine.nodeId, heardAt, new Date(systemClock.wallMs())],
      );
    }

    async function removeAnother(hostname: string): Promise<void> {
      const { machine } = await startAgent(hostname);
      await server.as(admin).nodes.remove({ nodeId: machine.nodeId });
      await until(async () => (await zone('default')).change?.step !== 'install');
    }

    const steps = async () => (await zone('default')).keys.map(({ step }) => step);

    test('its key stays valid until it returns, but intermediate keys do not', async () => {
      await leaveBehind(HOUR_MS);
      await removeAnother('old');
      const awaited = async () => (await zone('default')).change?.awaitedNodes ?? [];
      await until(async () => (await awaited()).map(({ name }) => name).join() === 'away');
      await removeAnother('older');
      await until(async () => (await steps()).join() === 'used,leaving');
      const [used, leaving] = (await zone('default')).keys;
      expect(leaving?.id).toBe(oldKey);
      await offline.connect(server);
      await until(async () => (await zone('default')).change === null);
      expect((await zone('default')).keys).toMatchObject([{ id: used?.id }]);
      await until(() => offline.rings.default?.join() === `${used?.id} use`);
    });

    test('the wait can be skipped on request', async () => {
      await leaveBehind(HOUR_MS);
      await removeAnother('old');
      await until(async () => (await zone('default')).change?.awaited === 1);
      await zones().forceKey({ name: 'default' });
      expect(await steps()).toEqual(['used']);
    });

    test('the wait ends after days without reports', async () => {
      await leaveBehind(4 * 24 * HOUR_MS);
      await removeAnother('old');
      await until(async () => (await steps()).join() === 'used');
    });
  });

  test('includes the zone that a node left before it was blocked', async () => {
    await stack();
    const suspect = await startAgent('suspect', { zone: 'paris' });
    await until(() => suspect.rings.paris !== undefined);
    const before = (await zone('paris')).keys;
    await zones().moveNode({ nodeId: suspect.machine.nodeId, zone: 'lyon' });
    await until(() => suspect.rings.lyon !== undefined);
    expect((await zone('paris')).keys).toEqual(before);
    const [internet] = (await zone('internet')).keys;
    await server.as(admin).enrolment.revokeNode({ nodeId: suspect.machine.nodeId });
    await until(async () => (await zone('paris')).change === null);
    const after = (await zone('paris')).keys;
    expect(after).toMatchObject([{ step: 'used' }]);
    expect(after[0]?.id).not.toBe(before[0]?.id);
    expect((await zone('internet')).keys).toEqual([internet]);
  });

  test('runs one at a time and can skip unresponsive nodes on request', async () => {
    await zones().switchGossip({ name: 'default', isOn: true });
    await expect(zones().forceKey({ name: 'default' })).rejects.toThrow(
      'No key rotation is in progress',
    );
    const agent = await startAgent('deaf');
    await until(async () => (await confirmations()) === 1);
    agent.confirms = false;
    await zones().rotateKey({ name: 'default' });
    await expect(zones().rotateKey({ name: 'default' })).rejects.toThrow('already in progress');
    await zones().forceKey({ name: 'default' });
    expect((await zone('default')).change).toMatchObject({ step: 'use', awaited: 1 });
    await zones().forceKey({ name: 'default' });
    expect((await zone('default')).keys).toHaveLength(1);
  });
});

describe('a zone', () => {
  test('can be nested, but not in itself or a descendant', async () => {
    await stack();
    const edit = (name: string, parent: string | null) => zones().edit({ name, note: '', parent });
    await expect(edit('internet', 'cabinet')).rejects.toThrow('under its own subzone cabinet');
    await expect(edit('lyon', 'lyon')).rejects.toThrow('under its own subzone lyon');
    await expect(edit('lyon', 'mars')).rejects.toThrow('Zone mars not found.');
    await edit('cabinet', 'paris');
    expect(await zone('cabinet')).toMatchObject({ parent: 'paris' });
  });

  test('can be deleted only when empty', async () => {
    await stack();
    await startAgent('member', { zone: 'cabinet' });
    const remove = (name: string) => zones().remove({ name });
    await expect(remove('lyon')).rejects.toThrow('lyon has subzones (cabinet)');
    await expect(remove('cabinet')).rejects.toThrow('Zone cabinet still has nodes');
    await expect(remove('default')).rejects.toThrow('The default zone is required');
    await remove('paris');
    const names = (await zones().list()).map(({ name }) => name);
    expect(names).toEqual(['cabinet', 'default', 'internet', 'lyon']);
  });

  test('is created when a token names it', async () => {
    await server.as(admin).enrolment.create({ zone: 'new' });
    expect(await zone('new')).toMatchObject({ parent: null, hasGossip: false, nodes: 0 });
  });
});

describe('keys', () => {
  test('are not exposed in rows, responses or audit entries', async () => {
    await stack();
    await zones().rotateKey({ name: 'lyon' });
    const secret = openZoneSecret(server.directory);
    const { rows } = await server.database.query<{ zone: string; id: string; salt: Uint8Array }>(
      'SELECT zone, id, salt FROM "ZoneKey"',
    );
    const keys = rows.map((row) => secret.keyOf(row.zone, new Uint8Array(row.salt)));
    expect(rows.map(({ id }) => id).sort()).toEqual(keys.map(zoneKeyName).sort());
    const dump = JSON.stringify([
      (await server.database.query('SELECT * FROM "ZoneKey"')).rows.map((row) =>
        Object.values(row as object).map((value) =>
          value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value,
        ),
      ),
      await zones().list(),
      await server.as(admin).audit.list({}),
    ]);
    const fileText = readFileSync(join(server.directory, 'keys/zones.secret'), 'utf8').trim();
    const secrets = [Buffer.from(fileText, 'base64'), ...keys.map((key) => Buffer.from(key))];
    for (const each of secrets) {
      for (const form of ['hex', 'base64', 'base64url'] as const) {
        expect(dump).not.toContain(each.toString(form));
      }
    }
    const actions = (await server.as(admin).audit.list({})).entries.map(({ action }) => action);
    expect(actions).toContain('zone.key-rotate');
  });

  test('are not served without their secret, and the error says what to copy', async () => {
    await zones().switchGossip({ name: 'default', isOn: true });
    const agent = await startAgent('steady');
    await until(() => agent.rings.default?.length === 1);
    const before = agent.orders;
    const path = join(server.directory, 'keys/zones.secret');
    rmSync(path);
    openZoneSecret(server.directory).makeIfMissing();
    await using stranger = await startTestServer({ database: server.database });
    const [row] = await stranger.as(admin).zones.list();
    expect(row?.fault).toMatch(/derived from a different "zones.secret".*copy that folder/);
    await agent.machine.stop();
    await agent.connect(stranger);
    expect(agent.orders).toBe(before);
  });
});
