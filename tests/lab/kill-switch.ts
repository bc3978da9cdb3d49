import { type ChildProcess, fork } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openIdentity } from '@/agent/cluster/identity';
import { PROJECT, until } from '../scripts/launched';
import { CutCable } from '../support/cut-cable';
import { admin, startTestServer, type TestServer } from '../support/test-server';
import { endProcess } from './end-process';
import type { EnforcingEvent, EnforcingPlan } from './enforcing-program';
import {
  atMost,
  distribution,
  type Finding,
  type GoalOptions,
  none,
  noted,
  percentile,
} from './goal';

interface KillSwitchOptions extends GoalOptions {
  readonly agents: number;
  readonly processes: number;
  readonly rounds: number;
}

/**
 * 200 agents joining one cluster at once, with 1% of a core each, never stop suspecting each other.
 */
const CLUSTER_MAX = 30;
const PATIENCE_MS = 600_000;
/** Time for the join broadcasts to drain. */
const SETTLE_MS = 20_000;

/**
 * Pauses a fleet that is changing files. A tenth of it cannot reach the server, and has no relay
 * because the link is plaintext. In the first round, those agents have not yet noticed the
 * disconnect.
 */
export async function runKillSwitch(options: KillSwitchOptions): Promise<Finding[]> {
  await using server = await startTestServer();
  await using cable = new CutCable();
  await cable.open(server.port);
  await using fleet = new EnforcingFleet(options, server, cable);
  const api = server.as({ ...admin, grants: ['enforce'] }).compliance;
  const isConfirmed = async () => (await api.killSwitch()).confirmed >= fleet.connected.length;
  const [connectedMs, cutMs, confirmed]: [number[], number[], number[]] = [[], [], []];
  let lateCount = 0;
  await fleet.enrol();
  await fleet.start();
  await sleep(SETTLE_MS);
  for (let round = 0; round < options.rounds; round++) {
    if (round > 0) await api.resume();
    await fleet.all('changed', Date.now());
    cable.silence();
    const pressedMs = Date.now();
    await api.pause({ reason: `round ${round}` });
    const heldMs = await fleet.all('paused', pressedMs);
    for (const [name, atMs] of heldMs) {
      (fleet.connected.includes(name) ? connectedMs : cutMs).push(atMs - pressedMs);
    }
    await until('the connected have confirmed', isConfirmed, PATIENCE_MS);
    // By then every generator has attempted a write.
    await sleep(1.1 * fleet.intervalMs);
    confirmed.push((await api.killSwitch()).confirmed);
    const changes = fleet.events.filter(({ is }) => is === 'changed');
    lateCount += changes.filter(({ name, atMs }) => atMs > (heldMs.get(name) ?? 0)).length;
    options.say(
      `connected ${distribution(connectedMs, 'ms')}; cut off ${distribution(cutMs, 'ms')}`,
    );
  }
  await server.stop();
  return [
    noted('changes made', String(fleet.events.filter(({ is }) => is === 'changed').length)),
    noted('held on connected agents', distribution(connectedMs, 'ms')),
    noted('held on those cut off', distribution(cutMs, 'ms')),
    atMost('connected, p99', percentile(connectedMs, 99), 2_000, 'ms'),
    atMost('cut off, the last', percentile(cutMs, 100), 10_000, 'ms'),
    noted('nodes that confirmed', confirmed.join(', ')),
    none('changes begun after it held', lateCount),
    none('files changed after kill -9 of all, without a server', await fleet.changedByRestart()),
  ];
}

class EnforcingFleet implements AsyncDisposable {
  readonly events: EnforcingEvent[] = [];
  readonly connected: readonly string[];
  readonly intervalMs: number;
  readonly #options: KillSwitchOptions;
  readonly #server: TestServer;
  readonly #agents: EnforcingPlan['agents'];
  #children: ChildProcess[] = [];

  constructor(options: KillSwitchOptions, server: TestServer, cable: CutCable) {
    this.#options = options;
    this.#server = server;
    // Stays within each agent's change budget, and at seven changes a second on the shared host.
    this.intervalMs = 1_000 * Math.max(7, Math.ceil(options.agents / 7));
    this.#agents = Array.from({ length: options.agents }, (_, at) => {
      const url = at < options.agents / 10 ? cable.url : server.url;
      return { name: `node-${at}`, url, cluster: at % this.#clusters };
    });
    this.connected = this.#agents.filter(({ url }) => url === server.url).map(({ name }) => name);
  }

  get #clusters(): number {
    return Math.ceil(this.#options.agents / CLUSTER_MAX);
  }

  async enrol(): Promise<void> {
    for (const { name: hostname } of this.#agents) {
      const directory = join(this.#options.folder, hostname);
      mkdirSync(directory, { mode: 0o700 });
      const { nodeId: id, publicKey } = openIdentity(directory);
      await this.#server.services.nodes.enrol({ id, hostname, publicKey });
    }
  }

  async start(awaited: EnforcingEvent['is'] = 'joined'): Promise<void> {
    const { folder, processes, agents: fleetSize } = this.#options;
    const startedMs = Date.now();
    this.#children = Array.from({ length: processes }, (_, own) => {
      const agents = this.#agents.filter((_, at) => at % processes === own);
      const plan: EnforcingPlan = {
        folder,
        agents,
        clusterSize: Math.floor(fleetSize / this.#clusters),
        intervalMs: this.intervalMs,
        fingerprint: this.#server.fingerprint,
      };
      const words = [JSON.stringify(plan)];
      const how = { execArgv: ['--import', 'tsx'], env: { ...process.env, TMPDIR: folder } };
      const child = fork(join(PROJECT, 'tests/lab/enforcing-program.ts'), words, how);
      return child.on('message', (event: EnforcingEvent) => this.events.push(event));
    });
    await this.all(awaited, startedMs);
  }

  /**
   * Waits for the event on every agent since `sinceMs`.
   * @returns its first time, by agent name
   */
  async all(is: EnforcingEvent['is'], sinceMs: number): Promise<Map<string, number>> {
    const times = () => {
      const since = this.events.filter((event) => event.is === is && event.atMs >= sinceMs);
      return new Map(since.toReversed().map(({ name, atMs }) => [name, atMs]));
    };
    await until(`all have ${is}`, () => times().size === this.#agents.length, PATIENCE_MS);
    this.#options.say(`all have ${is}`);
    return times();
  }

  async changedByRestart(): Promise<number> {
    const { folder } = this.#options;
    const texts = () =>
      this.#agents.map(({ name }) => readFileSync(join(folder, name, 'written/time'), 'utf8'));
    const before = texts();
    await this[Symbol.asyncDispose]();
    await this.start('run');
    return texts().filter((text, at) => text !== before[at]).length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#children.map((child) => endProcess(child, 'SIGKILL')));
  }
}
