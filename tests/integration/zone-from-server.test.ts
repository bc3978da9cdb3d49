import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { type ModuleDeps, Modules } from '@/agent/api/modules';
import { Cluster } from '@/agent/cluster/cluster';
import { gossipDirectory } from '@/agent/cluster/create-cluster';
import { systemGossip } from '@/agent/cluster/system-gossip';
import { ZonePeers } from '@/agent/cluster/zone-peers';
import { type ResolvedGossipSettings, resolveGossip } from '@/agent/config/gossip-settings';
import { resolveModules } from '@/agent/config/module-settings';
import { ClusterUplink } from '@/agent/uplink/cluster-uplink';
import { connectServer } from '@/agent/uplink/server-link';
import { NO_CHECKS } from '@/common/base/check-counts';
import type { ZoneRow } from '@/common/fleet/zone';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { Machine } from '../server/ingest/enrolment/machine';
import { admin, startTestServer, type TestServer, viewer } from '../support/test-server';

const PATIENCE_MS = 60_000;

let server: TestServer;
let agents: GossipingAgent[];

beforeEach(async () => {
  agents = [];
  server = await startTestServer({ isEncrypted: true });
});

afterEach(async () => {
  for (const agent of agents) await agent.end();
  await server[Symbol.asyncDispose]();
});

/** An agent's session and gossip, wired together over real local sockets. */
class GossipingAgent {
  readonly machine: Machine;
  readonly cluster: Cluster;
  readonly #choice: ResolvedGossipSettings;
  /** The host's own DNS settings. */
  readonly dns = { ...resolveModules([]).dns };
  modules: Modules | undefined;
  #between: ClusterUplink | undefined;
  /** Whether the direct route to the server is cut. */
  isCut = false;

  constructor(name: string, choice: Partial<ResolvedGossipSettings> = {}) {
    this.machine = new Machine({
      hostname: name,
      machineId: name,
      connect: (url, clock, dial) =>
        connectServer(this.isCut && dial === undefined ? 'wss://127.0.0.1:9' : url, clock, dial),
    });
    const { directory: dataDirectory, log } = this.machine;
    const listen = { host: '127.0.0.1', port: 0 };
    this.#choice = { ...resolveGossip([]), profile: 'local', listen, ...choice };
    mkdirSync(gossipDirectory(dataDirectory), { recursive: true, mode: 0o700 });
    const said = { name, hostname: name, groups: [], roles: [], checks: NO_CHECKS };
    this.cluster = new Cluster({
      ...systemGossip({ clock: systemClock, log, dataDirectory }),
      ...{ clock: systemClock, random: systemRandom(), log, choice: this.#choice, zone: '' },
      directory: gossipDirectory(dataDirectory),
      own: () => ({ ...said, teller: 'none', reachesServer: false, agentVersion: '1.2.3' }),
    });
    agents.push(this);
  }

  async start(zone: string): Promise<void> {
    const { machine, cluster } = this;
    await machine.join((await server.as(admin).enrolment.create({ zone })).joinString);
    this.connect();
    await cluster.start();
    await machine.until('connected');
    const atMs = systemClock.wallMs();
    machine.uplink.sink.event({ kind: 'agent-started', atMs, text: 'agent started' });
  }

  connect(): void {
    const { machine, cluster } = this;
    const { log, directory: dataDirectory } = machine;
    const uplink = machine.start(server.url);
    const choice = this.#choice;
    const clock = systemClock;
    this.#between?.stop();
    void this.modules?.stop();
    const modules = new Modules({
      ...{ clock, random: systemRandom(), log, cluster },
      config: { dataDirectory, ...resolveModules([{ dns: this.dns }]) },
      peers: new ZonePeers(cluster, machine.nodeId),
    } as unknown as ModuleDeps);
    this.modules = modules;
    this.#between = new ClusterUplink({
      clock,
      log,
      dataDirectory,
      choice,
      cluster,
      uplink,
      modules,
    });
    this.#between.start();
    void modules.start();
  }

  /** Names of the members it considers alive, including itself. */
  get alive(): string[] {
    const members = this.cluster.membership?.members() ?? [];
    return members.filter(({ state }) => state === 'alive').map(({ metadata }) => metadata.name);
  }

  get relays(): string[] {
    const members = this.cluster.membership?.members() ?? [];
    return members.filter(({ metadata }) => metadata.isRelay).map(({ metadata }) => metadata.name);
  }

  /** Simulates a crash. */
  async die(): Promise<void> {
    this.#between?.stop();
    await this.modules?.stop();
    await Promise.all([this.cluster.stop(), this.machine.stop()]);
  }

  async end(): Promise<void> {
    await this.die();
    await this.machine[Symbol.asyncDispose]();
  }
}

async function until<Value>(what: () => Value | Promise<Value>, expected: Value): Promise<void> {
  await expect.poll(what, { timeout: PATIENCE_MS, interval: 100 }).toEqual(expected);
}

test(
  'agents in a server-defined zone find each other with its key and no local configuration',
  async () => {
    await server.as(admin).zones.create({ name: 'lyon', note: '', parent: null });
    await server.as(admin).zones.switchGossip({ name: 'lyon', isOn: true });
    const [one, two, stranger] = ['one', 'two', 'stranger'].map((name) => new GossipingAgent(name));
    if (one === undefined || two === undefined || stranger === undefined) throw new Error('three');
    await Promise.all([one.start('lyon'), two.start('lyon'), stranger.start('')]);
    await until(
      () => [one.alive.sort(), two.alive.sort()],
      [
        ['one', 'two'],
        ['one', 'two'],
      ],
    );
    expect([one.cluster.isSealed, two.cluster.isSealed]).toEqual([true, true]);
    expect([one.cluster.zone, stranger.cluster.zone]).toEqual(['lyon', 'default']);
    expect(stranger.alive).toEqual(['stranger']);

    await server.as(admin).zones.rotateKey({ name: 'lyon' });
    const change = async () =>
      (await server.as(viewer).zones.list()).find((z) => z.name === 'lyon');
    await expect.poll(async () => (await change())?.change, { timeout: PATIENCE_MS }).toBe(null);
    expect((await change())?.keys).toHaveLength(1);
    const history = [one, two].flatMap((agent) => agent.cluster.membership?.history() ?? []);
    expect(history.filter((entry) => ['suspected', 'died'].includes(entry.change))).toEqual([]);
    expect([one.alive.length, two.alive.length]).toEqual([2, 2]);
  },
  PATIENCE_MS * 2,
);

test(
  'a running agent remains the same member after rotating its key',
  async () => {
    await server.as(admin).zones.switchGossip({ name: 'default', isOn: true });
    const [one, two] = [new GossipingAgent('one'), new GossipingAgent('two')];
    await Promise.all([one.start(''), two.start('')]);
    await until(() => [one.alive.length, two.alive.length], [2, 2]);
    const seen = () => two.cluster.membership?.find(one.machine.nodeId);
    const before = seen()?.metadata.incarnation ?? 0;
    one.machine.uplink.changeKey();
    await until(() => one.cluster.wire?.keys.lineage.successions.length, 1);
    await until(() => (seen()?.metadata.incarnation ?? 0) > before, true);
    await until(() => [one.alive.length, two.alive.length], [2, 2]);
  },
  PATIENCE_MS * 2,
);

test(
  'two relays are elected, and a disconnected agent fails over between them',
  async () => {
    await server.as(admin).zones.switchGossip({ name: 'default', isOn: true });
    const far = new GossipingAgent('far', { relay: 'never' });
    const others = [new GossipingAgent('relay-1'), new GossipingAgent('relay-2')];
    for (const agent of [far, ...others]) await agent.start('');
    await until(() => far.relays.sort(), ['relay-1', 'relay-2']);
    far.isCut = true;
    await far.machine.stop();
    far.connect();
    await far.machine.until('connected', PATIENCE_MS);
    const through = far.machine.uplink.status().through;
    expect(['relay-1', 'relay-2']).toContain(through);

    const used = others.find(({ machine }) => machine.hostname === through);
    await used?.die();
    const left = others.find((agent) => agent !== used)?.machine.hostname;
    await until(() => far.machine.uplink.status().through, left);
    await far.machine.until('connected', PATIENCE_MS);
  },
  PATIENCE_MS * 2,
);

async function defaultZone(): Promise<ZoneRow | undefined> {
  return (await server.as(viewer).zones.list()).find(({ name }) => name === 'default');
}

/** The sorted names of the voters, once there is a leader. */
async function votersSeenBy(agent: GossipingAgent | undefined): Promise<string[]> {
  const status = await agent?.modules?.find('raft')?.state();
  return status?.leader ? status.voters.map(({ name }) => name).sort() : [];
}

/** The first three become the voters. */
async function startRaftZone(names: readonly string[]): Promise<GossipingAgent[]> {
  const { zones } = server.as(admin);
  await zones.switchGossip({ name: 'default', isOn: true });
  const started = names.map((name) => new GossipingAgent(name));
  for (const agent of started) await agent.start('');
  await zones.switchRaft({ name: 'default', isOn: true });
  await until(() => votersSeenBy(started[0]), names.slice(0, 3));
  return started;
}

test(
  'the DNS switch applies live, reports a port in use, and holds while the server is unreachable',
  async () => {
    const blocker = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void blocker.close());
    await once(blocker, 'listening');
    const { port } = blocker.address() as AddressInfo;
    const [one, two] = [new GossipingAgent('one'), new GossipingAgent('two')];
    Object.assign(one.dns, { port });
    Object.assign(two.dns, { enabled: false });
    await Promise.all([one.start(''), two.start('')]);
    await server.as(admin).zones.switchDns({ name: 'default', isOn: true });
    await until(
      async () => (await defaultZone())?.switches.dns.exceptions,
      [
        {
          reason: 'failed',
          count: 1,
          nodes: [
            { id: one.machine.nodeId, name: 'one', error: expect.stringContaining('EADDRINUSE') },
          ],
        },
        {
          reason: 'host-off',
          count: 1,
          nodes: [{ id: two.machine.nodeId, name: 'two', error: '' }],
        },
      ],
    );

    await once(blocker.close(), 'close');
    one.isCut = true;
    await one.machine.stop();
    one.connect();
    const resolver = new Resolver({ timeout: 500, tries: 1 });
    resolver.setServers([`127.0.0.1:${port}`]);
    const addresses = (): Promise<string[]> => resolver.resolve4('one.node.opsbro').catch(() => []);
    await until(addresses, ['127.0.0.1']);

    one.isCut = false;
    await server.as(admin).zones.switchDns({ name: 'default', isOn: false });
    await until(addresses, []);
    expect(one.modules?.find('dns')).toBeUndefined();
  },
  PATIENCE_MS * 2,
);

test(
  'the Raft switch creates one cluster, which survives switching it off and on',
  async () => {
    const started = await startRaftZone(['a', 'b', 'c']);
    const clusterId = async (): Promise<string | undefined> =>
      (await started[0]?.modules?.find('raft')?.state())?.cluster;
    const before = await clusterId();
    await until(async () => (await defaultZone())?.raftCluster, 'created');
    await server.as(admin).zones.switchRaft({ name: 'default', isOn: false });
    await until(() => started.filter(({ modules }) => modules?.find('raft')).length, 0);
    await server.as(admin).zones.switchRaft({ name: 'default', isOn: true });
    await until(() => votersSeenBy(started[1]), ['a', 'b', 'c']);
    expect(await clusterId()).toBe(before);
  },
  PATIENCE_MS * 2,
);

test(
  'a voter that is moved to a zone without gossip is replaced, and leaves instead of dying',
  async () => {
    const [moved, peer] = await startRaftZone(['a', 'b', 'c', 'd']);
    const nodeId = moved?.machine.nodeId ?? '';
    await server.as(admin).zones.create({ name: 'lyon', note: '', parent: null });
    await server.as(admin).zones.moveNode({ nodeId, zone: 'lyon' });
    const stateOfMoved = (): string | undefined => peer?.cluster.membership?.find(nodeId)?.state;
    await until(() => ['left', 'dead'].includes(stateOfMoved() ?? ''), true);
    expect(stateOfMoved()).toBe('left');
    await until(() => votersSeenBy(peer), ['b', 'c', 'd']);
    await until(() => [moved?.cluster.zone, moved?.cluster.isSealed], ['lyon', false]);
    expect(moved?.modules?.find('raft')).toBeUndefined();
  },
  PATIENCE_MS * 2,
);
