import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FallbackAlerting } from '@/agent/alerting/fallback/fallback-alerting';
import { STREAM_FAILURES } from '@/agent/cluster/gossip/stream-failure';
import type { PeerRpc, RpcHandler } from '@/agent/cluster/peer-rpc';
import type { AlertMessage, MessageChange } from '@/common/alerting/alert-message';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { mergeSaved } from '@/common/alerting/engine/merge-saved';
import type { Silence } from '@/common/alerting/silence';
import { AppError } from '@/common/base/errors';
import { seededRandom } from '@/common/base/random';
import type { MemberView, NotifierState, SuspicionReport } from '@/common/fleet/member';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { DeliveryOutcome } from '@/common/node/delivery/delivery-outcome';
import type { AgentAlertRequest } from '@/common/protocol/node-alerts';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { FakeClock } from '../../../support/fake-clock';
import { memberIdOf, viewOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

/** Gossip failure detection delay. */
const DETECTION_MS = 5_000;

export interface Sent {
  readonly atMs: number;
  readonly by: string;
  readonly message: AlertMessage;
  /** Threads that the message continues. */
  readonly threads: readonly string[];
}

/** Agents of one zone and a server that can fail, on a manual clock. */
export class AwayZone {
  readonly clock = new FakeClock();
  readonly random = seededRandom(7);
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-away-'));
  readonly agents: ZoneAgent[] = [];
  readonly sent: Sent[] = [];
  isServerUp = true;
  announcerId = '';
  /** How connections to a dead agent fail. */
  failure: 'refused' | 'timeout' = 'timeout';
  /** The message with which the server rejects every agent. */
  rejection = '';
  /** The server's notification log. */
  told: SavedAlerts = NOTHING_SAVED;
  /** Silences on the server. */
  silences: readonly Silence[] = [];
  /** Alert requests that the server received from agents. */
  readonly asked: { readonly by: string; readonly request: AgentAlertRequest }[] = [];
  /** Throws for requests that the server rejects. */
  judge: (request: AgentAlertRequest) => void = () => undefined;
  /** The receiver's delivery outcome. */
  receiver: () => DeliveryOutcome['is'] = () => 'delivered';
  /** Whether one agent can reach another. */
  connects: (from: ZoneAgent, to: ZoneAgent) => boolean = () => true;

  /** @param notifiers number of agents, from the first, that have channels */
  constructor(count: number, notifiers = 2) {
    for (let number = 1; number <= count; number++) {
      this.agents.push(new ZoneAgent(this, number, number <= notifiers));
    }
    for (const agent of this.agents) agent.start();
  }

  agent(number: number): ZoneAgent {
    const agent = this.agents[number - 1];
    if (agent === undefined) throw new Error(`there is no agent ${number}`);
    return agent;
  }

  /** The current notifiers. */
  get notifiers(): readonly ZoneAgent[] {
    return this.agents.filter(({ isUp, alerts }) => isUp && alerts.status().by === 'self');
  }

  /** Adds a silence while the server is up. */
  silence(silence: Silence): void {
    this.silences = [...this.silences, silence];
    for (const agent of this.agents) agent.alerts.configStore.take(agent.orders());
  }

  async pass(seconds: number): Promise<void> {
    await this.clock.advance(seconds * 1_000);
  }

  /** Messages since the last call, such as `web-2 problem: web-1 is down`. */
  take(): readonly string[] {
    return this.sent.splice(0).map(({ by, message }) => {
      return `${by} ${message.kind}: ${message.incidents.map(({ title }) => title).join('; ')}`;
    });
  }

  async end(): Promise<void> {
    for (const agent of this.agents) await agent.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** An agent's alerting, using the zone's simulated network and server. */
export class ZoneAgent {
  readonly id: string;
  readonly name: string;
  readonly #zone: AwayZone;
  readonly #number: number;
  readonly #hasChannels: boolean;
  readonly #answers = new Map<string, RpcHandler>();
  /** Checks that have failed. */
  readonly #wrong = new Map<string, CheckReport>();
  /** Cached: read thousands of times an hour. */
  readonly #views = new Map<string, MemberView>();
  alerts: FallbackAlerting;
  isUp = true;
  /** Why the server accepts none of this agent's reports, although it is connected. */
  rejection: { text: string; code: string; hasResponded: boolean } | undefined;
  changedMs = Number.NEGATIVE_INFINITY;
  #isServed = false;

  constructor(zone: AwayZone, number: number, hasChannels: boolean) {
    this.#zone = zone;
    this.#number = number;
    this.#hasChannels = hasChannels;
    this.id = memberIdOf(number);
    this.name = `web-${number}`;
    this.alerts = this.#create();
  }

  start(): void {
    this.alerts.start();
  }

  async stop(): Promise<void> {
    await this.alerts.stop();
  }

  /** Kills the process and keeps its disk state. */
  kill(): void {
    if (!this.isUp) return;
    this.isUp = false;
    this.#isServed = false;
    this.changedMs = this.#zone.clock.nowMs();
    void this.alerts.stop();
  }

  revive(): void {
    if (this.isUp) return;
    this.isUp = true;
    this.changedMs = this.#zone.clock.nowMs();
    this.alerts = this.#create();
    this.alerts.start();
  }

  fail(check: string): void {
    if (this.#wrong.get(check)?.state === 'critical') return;
    this.#wrong.set(check, reportOf(check, this.#zone.clock.wallMs()));
  }

  heal(check: string): void {
    this.report(check, { state: 'ok' });
  }

  report(check: string, status: Partial<CheckReport>): void {
    this.#wrong.set(check, { ...reportOf(check, this.#zone.clock.wallMs()), ...status });
  }

  hear(from: ZoneAgent, topic: string, body: unknown): unknown {
    return this.#answers.get(topic)?.({ id: from.id }, body);
  }

  #create(): FallbackAlerting {
    const { clock, directory } = this.#zone;
    return new FallbackAlerting({
      clock,
      random: this.#zone.random,
      log: new QuietLog(),
      dataDirectory: join(directory, this.name),
      afterMs: 60_000,
      uplink: {
        status: () => this.#uplink(),
        askAlerts: async (request) => {
          this.#zone.judge(request);
          this.#zone.asked.push({ by: this.name, request });
        },
      },
      courier: async ({ threads = {} }, message) => {
        const is = this.#zone.receiver();
        const atMs = clock.wallMs();
        const ids = message.incidents.map(({ id }) => id);
        const known = ids.flatMap((id) => threads[id] ?? []);
        if (is !== 'delivered') return { is, response: '' };
        this.#zone.sent.push({ atMs, by: this.name, message, threads: known });
        const begun = ids.map((id) => [id, threads[id] ?? `since ${atMs}`]);
        return { is, response: '', threads: Object.fromEntries(begun) };
      },
      cluster: {
        membership: {
          self: this.#viewOf(this),
          members: () => this.#members(),
          find: (id) => this.#members().find(({ metadata }) => metadata.id === id),
        },
        wire: { rpc: this.#letters() },
        factsChanged() {},
      },
      checks: () => [...this.#wrong.values()],
      self: () => this.#viewOf(this),
      ownPlan: () => ({ sourceName: '', routes: [], silences: [], channels: [], roles: [] }),
    });
  }

  /** Server and agent exchange state on each connection, as in a real session. */
  #uplink() {
    const { isServerUp, rejection: reason } = this.#zone;
    if (reason !== '') return { serverUrl: 'wss://ops.example', state: 'refused' as const, reason };
    if (isServerUp && this.isUp) this.#meetServer();
    this.#isServed = isServerUp;
    const state = isServerUp ? ('connected' as const) : ('waiting' as const);
    return { serverUrl: 'wss://ops.example', state, reason, rejection: this.rejection };
  }

  #meetServer(): void {
    const zone = this.#zone;
    const { configStore } = this.alerts ?? {};
    if (configStore === undefined) return;
    const unreported = configStore.isWithheld ? undefined : configStore.unreported;
    if (unreported !== undefined) {
      zone.told = mergeSaved(zone.told, unreported);
      configStore.reported(unreported);
    }
    if (this.#isServed && unreported === undefined) return;
    for (const agent of zone.agents) if (agent.isUp) agent.alerts?.configStore.take(agent.orders());
  }

  orders() {
    const channel = { id: 'ops', name: 'ops', kind: 'webhook', terms: channelTerms.parse({}) };
    const values = { address: 'https://ops.example/hook' };
    return {
      sourceName: 'ops',
      announcerId: this.#zone.announcerId,
      routes: [
        alertRoute.parse({
          name: 'all',
          matcher: {},
          steps: [{ afterMs: 0, channelIds: ['ops'] }],
        }),
      ],
      silences: this.#zone.silences,
      roles: [],
      channels: this.#hasChannels ? [{ ...channel, values }] : [],
      told: this.#zone.told,
    };
  }

  #letters(): PeerRpc {
    return {
      serve: (topic, answer) => this.#answers.set(topic, answer),
      send: async (to, topic, body) => {
        const agent = this.#zone.agents.find((one) => one.id === to.id);
        const isHeard = agent?.isUp && this.isUp && this.#zone.connects(this, agent);
        if (!isHeard) throw new AppError('UNREACHABLE', STREAM_FAILURES[this.#zone.failure]);
        return agent.hear(this, topic, JSON.parse(JSON.stringify(body)));
      },
    };
  }

  #members(): readonly MemberView[] {
    return this.#zone.agents.map((agent) => this.#viewOf(agent));
  }

  /** This agent's view of another, delayed by a few seconds. */
  #viewOf(agent: ZoneAgent): MemberView {
    const { clock, connects } = this.#zone;
    const isKnown = clock.nowMs() - agent.changedMs >= DETECTION_MS;
    const isThere = agent === this || (agent.isUp === isKnown && connects(agent, this));
    const notifier = agent.alerts?.teller ?? 'none';
    const key = `${agent.name} ${notifier} ${isThere}`;
    const known = this.#views.get(key) ?? this.#newView(agent, notifier, isThere);
    this.#views.set(key, known);
    return known;
  }

  #newView(agent: ZoneAgent, notifier: NotifierState, isThere: boolean): MemberView {
    const report: Omit<SuspicionReport, 'subject' | 'incarnation'> = {
      accuser: this.id,
      atMs: 0,
      failure: this.#zone.failure === 'refused' ? 'refused' : 'no-answer',
      helpers: [],
    };
    const suspicions = [{ ...report, subject: agent.id, incarnation: 1 }];
    return viewOf(agent.#number, {
      metadata: {
        teller: notifier,
        addresses: [`${agent.name}:6768`],
        name: agent.name,
        zone: 'lan',
      },
      ...(isThere ? {} : { state: 'dead', accusations: suspicions }),
    });
  }
}

function reportOf(id: string, sinceMs: number): CheckReport {
  return {
    ...{ id, name: id, pack: 'linux', level: 'core', path: '', summary: '', way: 'evaluated' },
    ...{ state: 'critical', sinceMs, applies: true, reason: '', output: '' },
    ...{ perfdata: [], isFlapping: false, changePercent: 0, soft: null, attempts: 1, forMs: 0 },
    ...{ intervalMs: 10_000, lastResultMs: sinceMs, durationMs: 1, runs: 1 },
  };
}

/** Tracks the state implied by all notifications, and any inconsistencies. */
export class Reader {
  /** Open problems by node and check. */
  readonly wrong = new Map<string, string>();
  readonly faults: string[] = [];

  read(sent: readonly Sent[]): void {
    const told = sent.filter(({ message }) => message.kind !== 'reminder');
    for (const { by, message } of told) {
      const changes = message.incidents.flatMap(({ id, changes }) =>
        changes.map((change) => ({
          teller: `${by} #${id}`,
          change: change.isGone ? { ...change, to: 'ok' as const } : change,
        })),
      );
      // A message is one snapshot, so recoveries apply before new problems.
      const ends = changes.filter(({ change }) => change.to === 'ok');
      const others = changes.filter(({ change }) => change.to !== 'ok');
      for (const { teller, change } of [...ends, ...others]) this.#note(teller, change);
    }
  }

  #note(notifier: string, { nodeName, check, to }: MessageChange): void {
    const subject = `${nodeName} ${check ?? ''}`;
    const before = this.wrong.get(subject) ?? 'ok';
    if (before === to) this.faults.push(`${notifier}: ${subject} was ${before} and is ${to}`);
    if (to === 'ok') this.wrong.delete(subject);
    else this.wrong.set(subject, to);
  }
}
