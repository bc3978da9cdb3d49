// Covers: agent/cluster/gossip, agent/cluster/tunnel, server/fleet/zones
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { GossipHost, type GossipHostOptions } from '../lab/support/gossip-hosts';
import { lacksSwitch, openSwitch, type Switch } from '../lab/support/switch';
import { type HostsServer, startHostsServer } from './support/hosts-server';
import { must } from './support/run';
import {
  STACK,
  STACKED_NAMES,
  STACKED_ZONES,
  type StackedZone,
  StackedZones,
  zoneOf,
} from './support/stacked-zones';
import { startJoined } from './support/start-joined';

/** Time to detect a relay failure, elect another and propagate that to every zone. */
const LASTING = { timeout: 180_000, interval: 2_000 };
const WATCHED_MS = 20_000;
const WATCHES_MAX = 5;
/** Propagation time of member metadata. */
const SPREAD_MS = 3_000;

const NO_FAULTS: readonly string[] = [];

describe.skipIf(lacksSwitch() !== undefined)('nested zones', () => {
  let folder: string;
  let network: Switch;
  let zones: StackedZones;

  function openHosts(
    names: readonly string[],
    optionsOf: (index: number) => Pick<GossipHostOptions, 'address' | 'namespace'>,
  ): void {
    const program = join(inject('agentDirectory'), 'opsbro.mjs');
    const hosts = names.map(
      (name, index) =>
        new GossipHost({ name, program, folder, hasPacks: false, ...optionsOf(index) }),
    );
    zones = new StackedZones(hosts);
  }

  async function open(name: string, prefix: string, ports: number): Promise<void> {
    folder = mkdtempSync(join(tmpdir(), 'obz-'));
    network = await openSwitch(name, ports, prefix);
  }

  /** All at once, as after a power cut. */
  async function forEachHost(act: (host: GossipHost) => Promise<void>): Promise<void> {
    await Promise.all(zones.hosts.map(act));
  }

  async function close(): Promise<void> {
    await Promise.all((zones?.hosts ?? []).map((host) => host.kill('SIGKILL')));
    await network?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  }

  /** Kills one of the two paris relays and returns the outcome. */
  async function killRelay(): Promise<{ readonly killed: string; readonly before: string[] }> {
    const before = await zones.relays('paris');
    const [killed = ''] = before;
    await zones.kill(killed);
    await expect.poll(() => zones.faults(), LASTING).toEqual(NO_FAULTS);
    expect(await zones.relays('paris')).not.toContain(killed);
    return { killed, before };
  }

  /** Traffic while member metadata is stable. Relays forward updates to other zones immediately. */
  async function datagramsAtRest() {
    for (let watch = 0; watch < WATCHES_MAX; watch += 1) {
      const cards = await zones.incarnations();
      await sleep(SPREAD_MS);
      const before = await network.tell('datagrams');
      await sleep(WATCHED_MS);
      const after = await network.tell('datagrams');
      if (isDeepStrictEqual(await zones.incarnations(), cards))
        return datagramsSince(before, after);
    }
    throw new Error('the cards of the members never stopped changing');
  }

  describe('on one machine, with two zones from a file and without a key', () => {
    const addressOf = (index: number) => `127.0.0.${index + 11}`;

    /** Arguments for its zone and a seed in the parent zone. */
    function wordsFor(name: string): string[] {
      const zone = zoneOf(name);
      const near = [zone, ...STACK[zone].above.slice(0, 1)].map((each) => `${each}-1`);
      const seeds = near.filter((each) => each !== name).map((each) => zones.host(each).address);
      const own = ['--zone', zone, '--gossip-listen', zones.host(name).address];
      return seeds.length === 0 ? own : [...own, '--gossip-seeds', seeds.join()];
    }

    beforeAll(async () => {
      await open('obp', '10.74', 1);
      openHosts(['world-1', 'world-2', 'world-3', 'europe-1', 'europe-2'], (index) => ({
        address: addressOf(index),
        namespace: network.namespace(0),
      }));
      await forEachHost(async (host) => {
        host.write('zones/world.yaml', 'name: world\nsub-zones: [europe]\n');
        await host.start(...wordsFor(host.name));
      });
    });
    afterAll(close);

    test('each agent sees all descendant zones and two relays per ancestor zone', async () => {
      await expect.poll(() => zones.faults(), LASTING).toEqual(NO_FAULTS);
    });
  });

  describe('on a network, with per-zone keys from the server', () => {
    let server: HostsServer;

    beforeAll(async () => {
      await open('obz', '10.76', STACKED_NAMES.length);
      openHosts(STACKED_NAMES, (port) => ({
        address: network.address(port),
        namespace: network.namespace(port),
      }));
      server = await startHostsServer(network.ownAddress, inject('agentDirectory'), 21_620);
      for (const zone of STACKED_ZONES) {
        const parent = STACK[zone].above[0] ?? null;
        await server.admin().zones.create({ name: zone, note: '', parent });
        await server.admin().zones.switchGossip({ name: zone, isOn: true });
      }
      await forEachHost((host) => startJoined(host, server, zoneOf(host.name)));
    });
    afterAll(async () => {
      await close();
      await server?.[Symbol.asyncDispose]();
    });

    test('each agent sees all descendant zones and two relays per ancestor zone', async () => {
      await expect.poll(() => zones.faults(), LASTING).toEqual(NO_FAULTS);
      for (const { client } of zones.hosts) {
        expect(await client.cluster()).toMatchObject({ isSealed: true });
      }
    });

    test('no probes cross zones, and sibling zones exchange no traffic', async () => {
      const pairs = await datagramsAtRest();
      const between = pairs.filter(({ source, target }) => source !== target);
      expect(between.filter(({ count }) => count > 0)).toEqual([]);
      const count = pairs.reduce((sum, pair) => sum + pair.count, 0);
      expect(count).toBeGreaterThan((STACKED_NAMES.length * WATCHED_MS) / 1_000);
      // The switch lists all traffic since startup, including broadcasts.
      expect(between.filter(({ source, target }) => !areNeighbours(source, target))).toEqual([]);
    });

    test('a killed relay is replaced and marked dead in ancestor zones', async () => {
      const { killed } = await killRelay();
      for (const above of STACK.paris.above) {
        const view = await zones.of(above)[0]?.view();
        expect(view).toMatchObject({ [killed]: 'dead' });
      }
      await zones.startAgain(killed);
      await expect.poll(() => zones.faults(), LASTING).toEqual(NO_FAULTS);
    });

    test('an agent without a route to the server reports through a relay of its zone', async () => {
      const relays = await zones.relays('paris');
      const far = zones.of('paris').find(({ name }) => !relays.includes(name));
      if (far === undefined) throw new Error('all of paris are relays');
      const way = ['route', 'add', 'unreachable', `${network.ownAddress}/32`];
      await must('ip', '-n', far.namespace, ...way);
      const uplink = async () => (await far.client.info()).uplink;
      await expect
        .poll(uplink, LASTING)
        .toMatchObject({ state: 'connected', through: expect.stringMatching(/^paris-/) });
      expect(relays).toContain((await uplink()).through);
      const lastReportMs = async () => {
        const node = (await server.nodes()).find(({ name }) => name === far.name);
        return node?.lastReportMs ?? 0;
      };
      const cutMs = await lastReportMs();
      await expect.poll(lastReportMs, LASTING).toBeGreaterThan(cutMs);
    });
  });
});

function areNeighbours(one: StackedZone, other: StackedZone): boolean {
  return STACK[one].above[0] === other || STACK[other].above[0] === one;
}

/** @returns datagrams between agents from one switch reading to the next, with both zones */
function datagramsSince(before: string, after: string) {
  const earlier: Record<string, number> = JSON.parse(before);
  return Object.entries<number>(JSON.parse(after)).flatMap(([ports, count]) => {
    const [from, to] = ports.split(' ').map((port) => STACKED_NAMES[Number(port)]);
    // The server is on the switch too.
    if (from === undefined || to === undefined) return [];
    return [{ source: zoneOf(from), target: zoneOf(to), count: count - (earlier[ports] ?? 0) }];
  });
}
