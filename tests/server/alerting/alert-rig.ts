import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { alertRoute } from '@/common/alerting/alert-route';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { rankOf } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import { type ChannelSender, createChannelSender } from '@/common/node/delivery/channel-sender';
import { openSecretCipher } from '@/server/access/secrets/secret-cipher';
import { AlertDispatcher, type DispatchInput } from '@/server/alerting/alert-dispatcher';
import { saveChannel } from '@/server/alerting/channels/channel-store';
import { encryptChannel } from '@/server/alerting/channels/channel-values';
import { DeliveryWorker } from '@/server/alerting/channels/delivery-worker';
import { saveRoute } from '@/server/alerting/route-store';
import { ParentFeed } from '@/server/monitors/parents/parent-feed';
import { HELD } from '@/server/platform/jobs/claims';
import { createBus } from '@/server/platform/live/bus';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { PROBLEM_SOURCES } from '@/server/problem-sources';
import { FakeClock } from '../../support/fake-clock';
import { openTestDatabase, quietLog, type TestDatabase } from '../../support/test-database';
import { newPublicKey } from '../../support/test-server';
import { AlertReceiver } from './alert-receiver';

const EVERYTHING: Omit<DispatchInput, 'nodeIds'> = { isOutside: true, isSettings: true };

/** Alerting with a real database and receiver on a fake clock. */
export class AlertRig implements AsyncDisposable {
  readonly clock = new FakeClock();
  readonly database: TestDatabase;
  readonly receiver: AlertReceiver;
  readonly bus = createBus();
  readonly #directory = mkdtempSync(join(tmpdir(), 'opsbro-alerts-'));
  readonly seal = openSecretCipher(this.#directory);
  readonly worker: DeliveryWorker;
  /** Nodes that do not report while time passes. */
  readonly offline = new Set<string>();
  /** Takes effect at the next restart. */
  hostName = 'test';
  #desk: AlertDispatcher | undefined;

  private constructor(database: TestDatabase, receiver: AlertReceiver, courier: ChannelSender) {
    this.database = database;
    this.receiver = receiver;
    this.seal.makeKey();
    this.worker = new DeliveryWorker({ ...this.#deps, seal: this.seal, courier, log: quietLog });
  }

  static async start(courier = createChannelSender({ clock: new FakeClock() })): Promise<AlertRig> {
    const rig = new AlertRig(await openTestDatabase(), await AlertReceiver.start(), courier);
    await rig.restart();
    return rig;
  }

  /** Resets everything except the clock. */
  async reset(): Promise<void> {
    await this.worker.idle();
    await this.database.reset();
    this.receiver.messages.length = 0;
    this.receiver.status = 200;
    this.receiver.headers = {};
    this.receiver.refusals.clear();
    this.offline.clear();
    await this.restart();
  }

  /**
   * Starts a new engine from the stored state.
   * @param isListening skips the wait for nodes to reconnect
   */
  async restart(isListening = false): Promise<void> {
    this.#desk = await AlertDispatcher.open(
      this.#deps,
      isListening ? this.desk.listening : undefined,
    );
  }

  get desk(): AlertDispatcher {
    if (this.#desk === undefined) throw new Error('alerting has not begun');
    return this.#desk;
  }

  get #deps() {
    const { database, bus, clock } = this;
    const source = { name: this.hostName, url: 'https://ops.example.org' };
    const feeds = { sources: PROBLEM_SOURCES, parents: new ParentFeed({ database, bus, clock }) };
    const entries = createTimelineStore(database);
    return { database, bus, clock, source, claim: HELD, entries, ...feeds };
  }

  /** @param line the channel URL; defaults to the receiver */
  async addChannel(
    id: string,
    line = `webhook+${this.receiver.url}`,
    tellsRecovery = true,
  ): Promise<void> {
    const settings = parseChannelUrl(line);
    const sealed = encryptChannel(this.seal, id, settings);
    const terms = { severity: 'warning', tellsRecovery, hourlyMax: 1_000 } as const;
    const channel = { id, name: id, kind: settings.kind, sealed, terms, isOn: true };
    await saveChannel(this.database, channel, this.clock.wallMs());
  }

  /** Routes all alerts to these channels without delay. */
  async route(...channelIds: string[]): Promise<void> {
    const steps = [{ afterMs: 0, channelIds }];
    const route = alertRoute.parse({
      name: 'all',
      matcher: {},
      steps,
      gatherMs: 0,
      intervalMs: 10_000,
    });
    await saveRoute(this.database, { id: 'all', route });
  }

  async addNodes(...ids: string[]): Promise<void> {
    await this.database.prisma.node.createMany({
      data: ids.map((id) => ({
        id,
        name: id,
        hostname: id,
        publicKey: newPublicKey(),
        lastReportAt: new Date(this.clock.wallMs()),
        admissionAt: new Date(this.clock.wallMs()),
      })),
    });
  }

  /** Marks the nodes as having just reported. */
  async report(...ids: string[]): Promise<void> {
    const lastReportAt = new Date(this.clock.wallMs());
    await this.database.prisma.node.updateMany({
      where: { id: { in: ids } },
      data: { lastReportAt },
    });
  }

  /** Stores a check status as ingest would. */
  async check(nodeId: string, check: string, state: CheckState, output = state): Promise<void> {
    const stands = { state, rank: rankOf(state), since: new Date(this.clock.wallMs()), output };
    const rest = { pack: 'linux', applies: true, reason: '', isFlapping: false, changePercent: 0 };
    await this.database.prisma.nodeCheck.upsert({
      where: { nodeId_check: { nodeId, check } },
      create: { nodeId, check, epoch: 'run', sequence: 1n, ...rest, ...stands },
      update: stands,
    });
  }

  /** Stores the status of the PostgreSQL collector as ingest would. */
  async collector(nodeId: string, state: string, facts = {}, ageMs = 0): Promise<void> {
    const [collector, nowMs] = ['postgresql', this.clock.wallMs()];
    const advice = { reason: 'role "root" does not exist', fix: 'Run: createuser root' };
    const status = { pack: collector, state, sinceMs: nowMs - ageMs, ...advice };
    const row = { state, status, facts, statusAt: new Date(nowMs) };
    await this.database.prisma.nodeCollector.upsert({
      where: { nodeId_collector: { nodeId, collector } },
      create: { nodeId, collector, ...row },
      update: row,
    });
  }

  /** Evaluates all alerts and sends due notifications. */
  async look(): Promise<void> {
    const { nodeIds } = await this.desk.everything();
    await this.desk.evaluate({ ...EVERYTHING, nodeIds });
    await this.send();
  }

  async send(): Promise<void> {
    this.worker.wake();
    await this.clock.advance(0);
    await this.worker.idle();
  }

  /** Advances time while all nodes keep reporting. */
  async pass(durationMs: number): Promise<void> {
    this.clock.freeze(durationMs);
    const lastReportAt = new Date(this.clock.wallMs());
    await this.database.prisma.node.updateMany({
      where: { id: { notIn: [...this.offline] } },
      data: { lastReportAt },
    });
    await this.look();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.worker.stop();
    await this.receiver[Symbol.asyncDispose]();
    await this.database.close();
    rmSync(this.#directory, { recursive: true });
  }
}
