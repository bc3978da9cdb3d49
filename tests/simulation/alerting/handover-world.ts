import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AlertMessage, MessageChange } from '@/common/alerting/alert-message';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { type Random, seededRandom } from '@/common/base/random';
import type { ChannelSender } from '@/common/node/delivery/channel-sender';
import { openSecretCipher } from '@/server/access/secrets/secret-cipher';
import { saveChannel } from '@/server/alerting/channels/channel-store';
import { encryptChannel } from '@/server/alerting/channels/channel-values';
import { findIncident } from '@/server/alerting/incidents/incident-detail-queries';
import { saveRoute } from '@/server/alerting/route-store';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { FakeClock } from '../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';
import { newPublicKey } from '../../support/test-server';
import { type Fault, SimulatedNode } from './crashing-agent';
import { ServerProcess } from './crashing-server';

export interface WorldOptions {
  readonly seed?: number;
  /** More than one node gossip. */
  readonly nodes?: number;
  readonly groupWaitMs?: number;
  readonly channels?: readonly string[];
}

export interface Received {
  readonly by: string;
  readonly channelId: string;
  readonly message: AlertMessage;
  /** Its sender crashed before it could record the delivery. */
  isUnconfirmed: boolean;
}

interface Process {
  readonly isUp: boolean;
  crash(): void;
}

/** A server and its agents on injected time, with real files and a real database. */
export class HandoverWorld implements AsyncDisposable {
  readonly clock = new FakeClock();
  readonly startMs = this.clock.wallMs();
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-handover-'));
  readonly seal = openSecretCipher(this.directory);
  readonly database: TestDatabase;
  readonly random: Random;
  readonly hasGossip: boolean;
  readonly nodes: SimulatedNode[] = [];
  /** Without repetitions that have the same message and alert IDs, which receivers drop. */
  readonly received: Received[] = [];
  /** When each fault ended, by `subjectOf`. */
  readonly healedMs = new Map<string, number>();
  server!: ServerProcess;
  isDiskFull = false;
  isChannelDown = false;
  /** The next sender crashes just before or just after its message arrives. */
  crashesSender: 'before' | 'after' | undefined;

  private constructor(database: TestDatabase, { seed = 1, nodes = 1 }: WorldOptions) {
    this.database = database;
    this.random = seededRandom(seed);
    this.hasGossip = nodes > 1;
  }

  /** The agents have received their configuration and learned their items. */
  static async start(options: WorldOptions = {}): Promise<HandoverWorld> {
    const world = new HandoverWorld(await openTestDatabase(), options);
    await world.#configure(options);
    world.server = new ServerProcess(world);
    await world.pass(30);
    return world;
  }

  async #configure({ nodes = 1, groupWaitMs, channels = ['ops'] }: WorldOptions): Promise<void> {
    const { database, seal, hasGossip } = this;
    seal.makeKey();
    for (const id of channels) {
      const sealed = encryptChannel(seal, id, parseChannelUrl('webhook+https://ops.example.org/'));
      const terms = channelTerms.parse({});
      await saveChannel(database, { id, name: id, kind: 'webhook', sealed, terms, isOn: true }, 0);
    }
    const steps = [{ afterMs: 0, channelIds: channels }];
    const route = alertRoute.parse({
      name: 'all',
      matcher: {},
      steps,
      gatherMs: groupWaitMs,
      intervalMs: 60_000,
    });
    await saveRoute(database, { id: 'all', route });
    for (let number = 1; number <= nodes; number++) {
      const node = new SimulatedNode(this, number);
      const names = { id: node.id, name: node.name, hostname: node.name };
      const role = { mayRelay: hasGossip, isLone: !hasGossip, capabilities: ['check-items'] };
      await database.prisma.node.create({
        data: {
          ...names,
          ...role,
          publicKey: newPublicKey(),
          enrolledAt: new Date(this.startMs),
        },
      });
      this.nodes.push(node);
    }
  }

  get node(): SimulatedNode {
    return this.nodes[0] as SimulatedNode;
  }

  /** Starts the server unless it runs. */
  startServer(): void {
    if (!this.server.isUp) this.server = new ServerProcess(this);
  }

  heal(node: SimulatedNode, fault: Fault): void {
    if (node.faults.delete(fault)) this.healedMs.set(`${node.name} ${fault}`, this.clock.wallMs());
  }

  courierOf(by: string, process: Process): ChannelSender {
    const never = new Promise<never>(() => undefined);
    return async ({ id: channelId }, message) => {
      if (process.isUp) this.#crash(process, 'before');
      if (!process.isUp) return never;
      if (this.isChannelDown) return { is: 'failed', response: 'no route to host' };
      const received = this.#receive({ by, channelId, message });
      this.#crash(process, 'after');
      // The crash may also come from a message to another channel.
      await Promise.resolve();
      received.isUnconfirmed = !process.isUp;
      return process.isUp ? { is: 'delivered', response: '' } : never;
    };
  }

  #crash(sender: Process, moment: 'before' | 'after'): void {
    if (this.crashesSender !== moment) return;
    this.crashesSender = undefined;
    sender.crash();
  }

  #receive(sent: Pick<Received, 'by' | 'channelId' | 'message'>): Received {
    const known = this.received.find(({ message }) => idsOf(message) === idsOf(sent.message));
    const received = known ?? { ...sent, isUnconfirmed: false };
    if (known === undefined) this.received.push(received);
    return received;
  }

  async pass(seconds: number, isDone = () => false): Promise<void> {
    for (let left = seconds; left > 0 && !isDone(); left--) {
      await this.clock.advance(1_000);
      await this.server.catchUp();
      for (const { process } of this.nodes) if (process.isUp) await process.uplink.step();
      await this.server.catchUp();
    }
  }

  /** Such as `web-1 problem: web-1: billing.service is missing`. */
  get titles(): readonly string[] {
    return this.received.map(
      ({ by, message }) =>
        `${by} ${message.kind}: ${message.incidents.map(({ title }) => title).join('; ')}`,
    );
  }

  /** The alerts as their pages show them. */
  async alerts() {
    const { database } = this;
    const { rows } = await database.query<{ id: bigint }>('SELECT id FROM "AlertIncident"');
    const entries = createTimelineStore(database);
    return Promise.all(
      rows.map(({ id }) => findIncident(database, entries, String(id), this.clock.wallMs())),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { process } of this.nodes) process.crash();
    this.server.crash();
    await this.server.catchUp();
    await this.database.close();
    rmSync(this.directory, { recursive: true });
  }
}

function idsOf({ id, incidents }: AlertMessage): string {
  return [id, ...incidents.map((one) => one.id)].join();
}

/** `web-1 disk`, `web-1 billing.service`, or `web-1 node`. */
export function subjectOf({
  nodeName,
  check,
  item,
}: Pick<MessageChange, 'nodeName' | 'check' | 'item'>): string {
  return `${nodeName} ${item ?? check?.replace('test.', '') ?? 'node'}`;
}
