import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { FallbackAlerting } from '@/agent/alerting/fallback/fallback-alerting';
import type { PeerRpc, RpcHandler } from '@/agent/cluster/peer-rpc';
import { CheckRunner } from '@/agent/monitoring/checks/check-runner';
import { CheckStore } from '@/agent/monitoring/checks/check-store';
import { CheckReporter } from '@/agent/reporting/check-reporter';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { MemberView } from '@/common/fleet/member';
import { checkPack, language, surroundings } from '../../agent/monitoring/checks/check-file';
import type { FakeClock } from '../../support/fake-clock';
import { memberIdOf, viewOf } from '../../support/member-view';
import { quietLog } from '../../support/test-database';
import type { HandoverWorld } from './handover-world';
import { SimulatedUplink, type StoredReport } from './simulated-uplink';

/** A whole check, a learned item that goes missing, and an item that is listed only while it fails. */
export const FAULTS = ['disk', 'billing.service', 'backup.service'] as const;
export type Fault = (typeof FAULTS)[number];

const PACK = checkPack({
  reboot: `summary: Unclean reboots
warning_if: "{{collector.host.reboot}} != ''"
warning_output: "the host {{collector.host.reboot}}"
ok_output: still running
reason_code: unclean-reboot
interval: 10s
attempts: 1`,
  disk: 'summary: Disk\ncritical_if: "{{collector.host.is_full}}"\ninterval: 10s\nattempts: 1',
  services: `summary: Services
for_each: "{{collector.host.running}}"
critical_if: "False"
when_missing: critical
interval: 10s
attempts: 2`,
  failed: `summary: Failed units
for_each: "{{collector.host.failed}}"
critical_if: "True"
when_missing: ok
interval: 10s
attempts: 1`,
});

const COLLECT_MS = 10_000;
/** Gossip failure detection delay. */
const DETECTION_MS = 5_000;

/** What outlasts the agent's process: the host's faults, its disk and its network link. */
export class SimulatedNode {
  readonly id: string;
  readonly name: string;
  readonly directory: string;
  readonly number: number;
  readonly faults = new Set<Fault>();
  readonly outbox: StoredReport[] = [];
  /** Its link to the server. Peers still reach it. */
  isCut = false;
  clockOffsetMs = 0;
  /** A slow host uploads its notification log this long after it has connected. */
  uploadDelayMs = 0;
  /** How it rebooted, while that is a problem. */
  uncleanReboot = '';
  process: AgentProcess;
  readonly #world: HandoverWorld;

  constructor(world: HandoverWorld, number: number) {
    this.#world = world;
    this.number = number;
    this.id = memberIdOf(number);
    this.name = `web-${number}`;
    this.directory = join(world.directory, this.name);
    mkdirSync(this.directory);
    this.process = new AgentProcess(world, this);
  }

  /** Starts the agent unless it runs. */
  start(): void {
    if (!this.process.isUp) this.process = new AgentProcess(this.#world, this);
  }

  /** As its peers see it. */
  view(): MemberView {
    const { startedMs, crashedMs, alerts } = this.process;
    const isDead = this.#world.clock.nowMs() - crashedMs >= DETECTION_MS;
    const accusation = { accuser: memberIdOf(9), atMs: 0, failure: 'no-answer', helpers: [] };
    const accusations = [{ ...accusation, subject: this.id, incarnation: 1 }] as never;
    return viewOf(this.number, {
      metadata: { teller: alerts.teller, groups: [] },
      sinceMs: this.#world.startMs + (isDead ? crashedMs : startedMs),
      ...(isDead && { state: 'dead', accusations }),
    });
  }
}

/** One run of an agent's checks and fallback alerting. A crash saves and sends nothing more. */
export class AgentProcess {
  readonly alerts: FallbackAlerting;
  readonly checks: CheckRunner;
  readonly uplink: SimulatedUplink;
  readonly handlers = new Map<string, RpcHandler>();
  readonly startedMs: number;
  crashedMs = Number.POSITIVE_INFINITY;
  /** It crashes this long after the next status change of a check. */
  crashesAfterChangeMs: number | undefined;
  readonly #world: HandoverWorld;
  readonly #node: SimulatedNode;
  readonly #clock: Clock;

  constructor(world: HandoverWorld, node: SimulatedNode) {
    this.#world = world;
    this.#node = node;
    this.startedMs = world.clock.nowMs();
    const clock: Clock = {
      nowMs: () => world.clock.nowMs(),
      wallMs: () => world.clock.wallMs() + node.clockOffsetMs,
      after: (delayMs, callback) => world.clock.after(delayMs, () => this.isUp && callback()),
    };
    this.#clock = clock;
    this.uplink = new SimulatedUplink(world, node, clock);
    this.checks = this.#startChecks();
    const members = () => world.nodes.map((one) => one.view());
    const membership = {
      get self() {
        return node.view();
      },
      members,
      find: (id: string) => members().find(({ metadata }) => metadata.id === id),
    };
    const { random, hasGossip } = world;
    this.alerts = new FallbackAlerting({
      ...{ clock, random, log: quietLog, dataDirectory: node.directory, afterMs: 60_000 },
      uplink: { status: () => this.uplink.status(), askAlerts: async () => undefined },
      courier: world.courierOf(node.name, this),
      cluster: {
        membership: hasGossip ? membership : undefined,
        wire: hasGossip ? { rpc: this.#peerRpc() } : undefined,
        factsChanged() {},
      },
      checks: () => this.checks.reports(),
      self: () => node.view(),
      ownPlan: () => ({ sourceName: '', routes: [], silences: [], channels: [], roles: [] }),
    });
    clock.after(0, () => this.alerts.start());
  }

  get isUp(): boolean {
    return this.crashedMs === Number.POSITIVE_INFINITY;
  }

  crash(): void {
    if (this.isUp) this.crashedMs = this.#world.clock.nowMs();
    this.uplink.disconnect();
  }

  #startChecks(): CheckRunner {
    const [clock, node, log] = [this.#clock, this.#node, quietLog];
    let data = {};
    const checks: CheckRunner = new CheckRunner({
      ...{ clock, log, random: this.#world.random, nodeId: node.id, searchPath: '' },
      evaluator: { language, surroundings: surroundings(() => data, clock as FakeClock) },
      nodeName: () => node.name,
      groups: () => new Set(),
      sink: { samples: () => undefined },
      store: new CheckStore(join(node.directory, 'checks.json'), log),
      onChange: (report, events) => {
        reporter.changed(report, events);
        if (events.length > 0 && this.crashesAfterChangeMs !== undefined)
          clock.after(this.crashesAfterChangeMs, () => {
            // The story may have ended its faults meanwhile.
            if (this.crashesAfterChangeMs !== undefined) this.crash();
          });
      },
    });
    const reporter = new CheckReporter({
      ...{ clock, log, sink: this.uplink },
      reports: () => checks.reports(),
      report: (id) => checks.report(id),
      explain: (id) => checks.explain(id),
    });
    this.uplink.acceptance.onResumed = (acceptedMs) => reporter.repeatSince(acceptedMs);
    checks.load([PACK]);
    reporter.look();
    checks.start();
    const collect = (): void => {
      const has = (fault: Fault) => node.faults.has(fault);
      const running = ['ssh.service', ...(has('billing.service') ? [] : ['billing.service'])];
      const failed = has('backup.service') ? ['backup.service'] : [];
      data = { host: { is_full: has('disk'), running, failed, reboot: node.uncleanReboot } };
      checks.collectorRan('host');
      clock.after(COLLECT_MS, collect);
    };
    clock.after(2_000, collect);
    return checks;
  }

  #peerRpc(): PeerRpc {
    return {
      serve: (topic, handler) => this.handlers.set(topic, handler),
      send: async (to, topic, body) => {
        const peer = this.#world.nodes.find(({ id }) => id === to.id)?.process;
        if (!peer?.isUp || !this.isUp) throw new AppError('UNREACHABLE', 'no response');
        return peer.handlers.get(topic)?.({ id: this.#node.id }, JSON.parse(JSON.stringify(body)));
      },
    };
  }
}
