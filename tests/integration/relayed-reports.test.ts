import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { DeferredStream } from '@/agent/cluster/tunnel/deferred-stream';
import { TunnelEndpoint } from '@/agent/cluster/tunnel/tunnel-endpoint';
import { packLocations, pushedDirectory } from '@/agent/packs/pack-locations';
import { PackStore } from '@/agent/packs/pack-store';
import { packValidators } from '@/agent/runtime/pack-validators';
import { PushedPacks } from '@/agent/uplink/pushed-packs/pushed-packs';
import type { Relay } from '@/agent/uplink/relays';
import { readServerFile } from '@/agent/uplink/server-file';
import { connectServer } from '@/agent/uplink/server-link';
import type { Clock } from '@/common/base/clock';
import { systemClock } from '@/common/node/system-clock';
import { Machine } from '../server/ingest/enrolment/machine';
import { deploymentApplied } from '../support/deployment-applied';
import { OpenTunnelWire } from '../support/open-tunnel-wire';
import { QuietLog } from '../support/quiet-log';
import { admin, startTestServer, type TestServer, viewer } from '../support/test-server';
import { upTo } from '../support/up-to';

/** Runs at six times real speed, to shorten one-minute waits. */
const hurried: Clock = {
  ...systemClock,
  after: (delayMs, callback) => systemClock.after(delayMs / 6, callback),
};

const PATIENCE_MS = 60_000;

let server: TestServer;
let ends: (() => Promise<void> | void)[];

beforeEach(async () => {
  ends = [];
  server = await startTestServer({ isEncrypted: true });
});

afterEach(async () => {
  for (const end of ends.reverse()) await end();
  await server[Symbol.asyncDispose]();
});

/** A host with an agent uplink that can relay for others. */
class RelayedMachine {
  readonly machine: Machine;
  readonly wire = new OpenTunnelWire();
  /** Whether the direct route to the server is cut. */
  isCut = false;
  /** Applies packs deployed by the server. */
  packs: PushedPacks | undefined;
  #door: TunnelEndpoint | undefined;

  constructor(hostname: string, clock: Clock = systemClock) {
    this.machine = new Machine({
      hostname,
      machineId: hostname.replace(/\W/g, ''),
      clock,
      connect: (url, clock, dial) =>
        connectServer(this.isCut && dial === undefined ? 'wss://127.0.0.1:9' : url, clock, dial),
    });
    ends.push(async () => {
      this.die();
      await this.machine.stop();
      await deploymentApplied(this.packs);
      await this.machine[Symbol.asyncDispose]();
    });
  }

  get relay(): Relay {
    return { id: this.machine.nodeId, name: this.machine.hostname };
  }

  get door(): TunnelEndpoint {
    if (this.#door === undefined) throw new Error('it does not run');
    return this.#door;
  }

  get through(): string | null {
    return this.machine.uplink.status().through;
  }

  async start(relays: readonly RelayedMachine[] = []): Promise<void> {
    const { machine, wire } = this;
    const usesMax = 1;
    const { joinString } = await server.as(admin).enrolment.create({ usesMax });
    const isCut = this.isCut;
    this.isCut = false; // A machine joins before it is cut off.
    await machine.join(joinString);
    this.isCut = isCut;
    const uplink = machine.start(server.url);
    if (this.packs !== undefined) uplink.follow({ packs: this.packs });
    uplink.setRelays({
      list: () => relays.map(({ relay }) => relay),
      dial: ({ id }, hops) =>
        new DeferredStream((signal) => {
          const to = relays.find(({ relay }) => relay.id === id)?.wire.address ?? '';
          return wire.open(to, { hops }, signal);
        }),
    });
    this.#door = new TunnelEndpoint({
      clock: systemClock,
      log: new QuietLog(),
      isRelay: () => true,
      isConnected: () => uplink.status().state === 'connected',
      dialServer: (hops) => uplink.dialServer(hops),
    });
    await wire.listen();
    wire.serve(this.#door);
  }

  async takePacks(): Promise<void> {
    const { directory: dataDirectory, log } = this.machine;
    const places = packLocations({ dataDirectory, packsDirectory: join(process.cwd(), 'packs') });
    const store = new PackStore({ clock: systemClock, log, places, validators: packValidators });
    await store.open();
    ends.push(() => store.stop());
    this.packs = new PushedPacks({
      ...{ clock: systemClock, log, packs: store, directory: pushedDirectory(dataDirectory) },
      pins: () => readServerFile(dataDirectory)?.keys ?? [],
      undo: async () => undefined,
    });
  }

  /** Closes its tunnels as if the process had died. */
  die(): void {
    this.wire.die();
  }

  /** Sends a timeline event in its own report. */
  event(text: string): void {
    const atMs = systemClock.wallMs();
    this.machine.uplink.sink.event({ kind: 'agent-started', atMs, text });
  }

  async told(): Promise<string[]> {
    const { nodeId } = this.machine;
    const entries = await server.as(viewer).timeline.list({ nodeId });
    return entries.filter(({ kind }) => kind === 'agent-started').map(({ text }) => text);
  }

  async tells(count: number): Promise<void> {
    await expect.poll(async () => (await this.told()).length, { timeout: PATIENCE_MS }).toBe(count);
  }
}

test(
  'a disconnected agent reports through a relay, without loss or duplicates when the relay dies',
  async () => {
    const [one, two] = [new RelayedMachine('relay-1'), new RelayedMachine('relay-2')];
    const agent = new RelayedMachine('far');
    agent.isCut = true;
    for (const relay of [one, two]) await relay.start();
    await agent.start([one, two]);
    await agent.machine.until('connected');
    expect(agent.through).toBe('relay-1');
    const node = await server.as(viewer).nodes.find({ nodeId: agent.machine.nodeId });
    expect(node.through).toEqual({ nodeId: one.machine.nodeId, name: 'relay-1' });

    const words = upTo(30).map((count) => `event ${count}`);
    for (const [index, word] of words.entries()) {
      agent.event(word);
      if (index === 10) one.die();
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    await agent.tells(words.length);
    expect(agent.through).toBe('relay-2');
    expect((await agent.told()).sort()).toEqual([...words].sort());
  },
  PATIENCE_MS,
);

test(
  'chained relays deliver packs, and the server is authenticated end to end',
  async () => {
    const upper = new RelayedMachine('upper');
    const lower = new RelayedMachine('lower');
    const agent = new RelayedMachine('lowest');
    [lower.isCut, agent.isCut] = [true, true];
    await upper.start();
    await lower.start([upper]);
    await lower.machine.until('connected');
    await agent.takePacks();
    await agent.start([lower]);
    await agent.machine.until('connected');
    agent.event('from far below');
    await agent.tells(1);
    expect(lower.through).toBe('upper');
    expect(agent.through).toBe('lower');
    expect(upper.door.counts().open).toBe(2);
    const changes = [{ path: 'linux/notes.md', text: 'Ours' }];
    await server.as(admin).packs.push({ scope: 'global', base: 0, reason: 'So', changes });
    await expect.poll(() => agent.packs?.running().global, { timeout: PATIENCE_MS }).toBe(1);
  },
  PATIENCE_MS,
);

test(
  'the agent returns to a direct connection when the server is reachable, and reports it',
  async () => {
    const relay = new RelayedMachine('relay-1');
    const agent = new RelayedMachine('far', hurried);
    agent.isCut = true;
    await relay.start();
    await agent.start([relay]);
    await agent.machine.until('connected');
    expect(agent.through).toBe('relay-1');
    agent.isCut = false;
    await expect.poll(() => agent.through, { timeout: PATIENCE_MS }).toBe(null);
    await agent.machine.until('connected');
    const { nodeId } = agent.machine;
    expect((await server.as(viewer).nodes.find({ nodeId })).through).toBe(null);
    await expect.poll(() => relay.door.counts().open).toBe(0);
  },
  PATIENCE_MS,
);

test(
  'a relay to the wrong server receives no agent data, and the next relay is tried',
  async () => {
    const [liar, honest] = [new RelayedMachine('liar'), new RelayedMachine('relay-1')];
    const agent = new RelayedMachine('far');
    agent.isCut = true;
    await using stranger = await startTestServer({ isEncrypted: true });
    const door = new TunnelEndpoint({
      clock: systemClock,
      log: new QuietLog(),
      isRelay: () => true,
      isConnected: () => true,
      dialServer: () => connect(stranger.port, '127.0.0.1'),
    });
    await liar.wire.listen();
    liar.wire.serve(door);
    await honest.start();
    await agent.start([liar, honest]);
    await agent.machine.until('connected');
    expect(agent.through).toBe('relay-1');
    expect(door.counts().passed).toBeGreaterThan(0);
    const refusals = agent.machine.log.lines.filter(({ message }) =>
      message.startsWith('rejected'),
    );
    expect(String(refusals[0]?.fields.reason)).toMatch(/server key has changed/);
    expect((await stranger.as(viewer).nodes.list({})).total).toBe(0);
  },
  PATIENCE_MS,
);
