import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import type { Identity } from '@/agent/cluster/identity';
import type { ReportSink, SectionSink } from '@/agent/collectors/report-sink';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { DesiredState } from '@/common/fleet/desired-state';
import type { AgentEvent } from '@/common/fleet/timeline';
import type { AgentAlertRequest } from '@/common/protocol/node-alerts';
import type { Report } from '@/common/protocol/report';
import { Credentials } from './credentials';
import { type ApplyDesired, DesiredApplier } from './desired-applier';
import { DesiredStore } from './desired-store';
import { disabledUplink } from './disabled-uplink';
import { newEpoch } from './epoch';
import { EpochState } from './epoch-state';
import { type Hello, helloOf } from './handshake';
import { describeLoss, describeMissing } from './outbox/loss';
import { Outbox } from './outbox/outbox';
import { OUTBOX_LIMITS, type OutboxLimits } from './outbox/outbox-limits';
import type { AnnouncedSeries } from './outbox/series-file';
import { Reconnector } from './reconnector';
import type { Relays } from './relays';
import { RepeatGuard } from './repeat-guard';
import { ReportAcceptance } from './report-acceptance';
import { ReportCollector } from './report-collector';
import { type Connect, connectServer } from './server-link';
import type { ServerReach } from './server-reach';
import { agentSocketUrl, connectTcp } from './server-url';
import { type Followers, type HandleRequest, Session } from './session';
import type { UplinkStatus } from './uplink-status';

export interface UplinkOptions extends Hello {
  readonly identity: Identity;
  /** This run of the agent, see `newEpoch`. */
  readonly epoch: string;
  /** Such as `https://host:port`; `null` when this agent has no server. */
  readonly serverUrl: string | null;
  /** The fingerprint of a server key to trust besides those in `identity/server.json`. */
  readonly serverKey?: string;
  readonly dataDirectory: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly outboxLimits?: Partial<OutboxLimits>;
  readonly connect?: Connect;
}

/** The agent's server link: sends reports and receives configuration and requests. */
export interface Uplink {
  readonly nodeId: string;
  readonly publicKey: Uint8Array;
  /** Always accepts data. Without a server, it discards it. */
  readonly sink: ReportSink & SectionSink;
  /** Absent without a server. */
  readonly reach?: ServerReach;
  /** The last desired state, possibly from an earlier run. */
  readonly desired: DesiredState;
  /** Calls the listener immediately with the stored state, then on each update. */
  onDesired(apply: ApplyDesired): void;
  /** Sets the handler of server requests. Without one, they get no response. */
  onRequest(answer: HandleRequest): void;
  /** Calls the listener when the server needs a full report. */
  onResyncRequired(reportAll: () => void): void;
  /** Calls the listener when reports are accepted again, with the monotonic time of the last one before. */
  onResumed(listener: (acceptedMs: number) => void): void;
  /** The checks whose status the server rejects while it accepts other reports, with its error. */
  rejectedChecks(): ReadonlyMap<string, string>;
  /** Calls the listener after a key rotation, once the server knows the new key. */
  onKeyChanged(changed: () => void): void;
  /** Adds configuration receivers, effective from the next session. */
  follow(followers: Followers): void;
  /** Sets the relays to use when the server does not respond. Default: none. */
  setRelays(relays: Relays): void;
  /**
   * Connects to the server for a peer, over this agent's own route.
   * @param hops the relays so far, including this agent
   */
  dialServer(hops: number): Duplex;
  status(): UplinkStatus;
  /** @throws {AppError} UNREACHABLE without a connection, or the server's error */
  askAlerts(request: AgentAlertRequest): Promise<unknown>;
  /** Revokes this node for good. @throws {AppError} like `askAlerts` */
  retire(): Promise<void>;
  /** Rotates this node's key and reconnects with it. The node ID is unchanged. */
  changeKey(): void;
  start(): void;
  /** Keeps sending for up to a second. Unsent reports are on disk when this resolves. */
  stop(): Promise<void>;
}

/** @throws {AppError} INVALID for an invalid server address */
export function createUplink(options: UplinkOptions): Uplink {
  const log = options.log.part('uplink');
  const store = new DesiredStore(join(options.dataDirectory, 'desired-state.json'), log);
  if (options.serverUrl === null)
    return disabledUplink(options, new DesiredApplier(store, log, () => {}));
  return new LinkedUplink({ ...options, log }, agentSocketUrl(options.serverUrl), store);
}

const STOP_MS_MAX = 1_000;

class LinkedUplink implements Uplink {
  readonly sink: ReportSink & SectionSink;
  readonly #options: UplinkOptions;
  readonly #url: string;
  readonly #credentials: Credentials;
  readonly #outbox: Outbox;
  readonly #collector: ReportCollector;
  readonly #reconnector: Reconnector;
  readonly #applier: DesiredApplier;
  readonly #guard = new RepeatGuard();
  readonly #acceptance: ReportAcceptance;
  #epoch: EpochState;
  #stopping = false;
  #reportAll: () => void = () => undefined;
  #followers: Followers = {};
  #answer: HandleRequest = async () => undefined;

  constructor(options: UplinkOptions, url: string, store: DesiredStore) {
    const { epoch, dataDirectory, clock, random, log, serverKey = '' } = options;
    this.#options = options;
    this.#url = url;
    this.#acceptance = new ReportAcceptance(clock);
    this.#credentials = new Credentials({
      ...options,
      serverUrl: options.serverUrl ?? '',
      serverKey,
    });
    this.#epoch = new EpochState(epoch);
    this.#outbox = new Outbox({
      directory: join(dataDirectory, 'outbox'),
      epoch,
      limits: { ...OUTBOX_LIMITS, ...options.outboxLimits },
      clock,
      log,
    });
    this.#applier = new DesiredApplier(store, log, (revision) => {
      this.#recordEvent(
        'desired-state-applied',
        `applied revision ${revision} of the desired state`,
      );
    });
    this.#collector = this.#makeCollector();
    this.sink = this.#sinkOf(this.#collector);
    this.#reconnector = new Reconnector({
      url,
      credentials: this.#credentials,
      hello: helloOf(options),
      connect: options.connect ?? connectServer,
      clock,
      random,
      log,
      epoch: () => this.#epoch.epoch,
      onEnd: (reason) => this.#acceptance.noteEnd(reason),
      startSession: (link, opened) =>
        Session.start(link, opened, {
          outbox: this.#outbox,
          epoch: this.#epoch,
          guard: this.#guard,
          acceptance: this.#acceptance,
          clock,
          random,
          log,
          onDesired: (payload) => this.#applier.take(payload),
          onDrained: () => this.#reportLoss(),
          onMissing: (reports) => this.#recordEvent('samples-lost', describeMissing(reports)),
          onResyncRequired: () => this.#reportAll(),
          ...this.#followers,
          onRequest: (asked) => this.#answer(asked),
        }),
    });
  }

  get nodeId(): string {
    return this.#credentials.identity.nodeId;
  }

  get publicKey(): Uint8Array {
    return this.#credentials.identity.publicKey;
  }

  get reach(): ServerReach {
    const reconnector = this.#reconnector;
    return {
      route() {
        if (!reconnector.isConnected) return undefined;
        return reconnector.currentRoute === undefined ? 'direct' : 'relay';
      },
      probe: (route) => reconnector.probe(route),
    };
  }

  get desired(): DesiredState {
    return this.#applier.current;
  }

  onDesired(apply: ApplyDesired): void {
    this.#applier.onDesired(apply);
  }

  onRequest(answer: HandleRequest): void {
    this.#answer = answer;
  }

  onResyncRequired(reportAll: () => void): void {
    this.#reportAll = reportAll;
  }

  onResumed(listener: (acceptedMs: number) => void): void {
    this.#acceptance.onResumed = listener;
  }

  rejectedChecks(): ReadonlyMap<string, string> {
    return this.#acceptance.rejectedChecks;
  }

  onKeyChanged(changed: () => void): void {
    this.#credentials.onKeyChanged = changed;
  }

  follow(followers: Followers): void {
    this.#followers = { ...this.#followers, ...followers };
  }

  setRelays(relays: Relays): void {
    // Plaintext is for local use only, because relays could read it.
    if (this.#url.startsWith('wss:')) this.#reconnector.route.setRelays(relays);
  }

  dialServer(hops: number): Duplex {
    const { currentRoute, route } = this.#reconnector;
    return currentRoute === undefined || route.relays === undefined
      ? connectTcp(this.#url)
      : route.relays.dial(currentRoute, hops);
  }

  status(): UplinkStatus {
    const { rejection } = this.#acceptance;
    return {
      ...this.#reconnector.status,
      ...(rejection && { rejection }),
      serverUrl: this.#options.serverUrl,
      outbox: this.#outbox.status,
      desiredRevision: this.#applier.current.revision,
    };
  }

  async askAlerts(request: AgentAlertRequest): Promise<unknown> {
    return this.#reconnector.requireLink().askAlerts(request);
  }

  async retire(): Promise<void> {
    await this.#reconnector.requireLink().retire();
    this.#reconnector.reconnect('This node was revoked.');
  }

  changeKey(): void {
    this.#credentials.makeNextKey();
    this.#reconnector.reconnect('Key rotation was requested.');
  }

  start(): void {
    this.#collector.start();
    this.#reconnector.start();
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.#collector.stop();
    await this.#drain(STOP_MS_MAX);
    await this.#reconnector.stop();
    await this.#outbox.close();
  }

  /**
   * The server learns the clock skew when a session opens, so a clock step triggers a new session.
   */
  #sinkOf(collector: ReportCollector): ReportSink & SectionSink {
    return {
      samples: (atMs, samples) => collector.samples(atMs, samples),
      status: (status) => collector.status(status),
      facts: (name, facts) => collector.facts(name, facts),
      add: (section, ...items) => collector.add(section, ...items),
      event: (event) => {
        collector.event(event);
        if (event.kind === 'clock-jumped') this.#reconnector.reconnect('The system clock changed.');
      },
    };
  }

  #makeCollector(): ReportCollector {
    const { clock, log } = this.#options;
    return new ReportCollector({
      clock,
      log,
      epoch: this.#epoch,
      nextEpoch: () => this.#nextEpoch(),
      appliedRevision: () => this.#applier.appliedRevision,
      isReceived: () => this.#reconnector.isConnected,
      onReport: (report, series) => this.#keep(report, series),
    });
  }

  #keep(report: Report, series: readonly AnnouncedSeries[]): void {
    this.#outbox.append(report, series);
    this.#reconnector.offer(report);
  }

  /** Acts like a restart: opens a new session, and earlier reports become backlog. */
  #nextEpoch(): EpochState {
    const { clock, random, log } = this.#options;
    this.#epoch = new EpochState(newEpoch(clock, random));
    log.info('all slots are used, starting a new epoch', { epoch: this.#epoch.epoch });
    void this.#outbox.beginEpoch(this.#epoch.epoch);
    this.#reconnector.reconnect('Starting a new epoch.');
    return this.#epoch;
  }

  /** Reports one event per burst of losses, after the remaining backlog is sent. */
  #reportLoss(): void {
    const loss = this.#outbox.unreportedLoss;
    if (loss === null || this.#stopping) return;
    this.#recordEvent('samples-lost', describeLoss(loss));
    if (loss.reports > 0) this.#reportAll();
    this.#collector.close();
    this.#outbox.markLossReported();
  }

  #recordEvent(kind: AgentEvent['kind'], text: string): void {
    this.#collector.event({ kind, atMs: this.#options.clock.wallMs(), text });
  }

  async #drain(limitMs: number): Promise<void> {
    let cancel: (() => void) | undefined;
    const expired = new Promise<void>((resolve) => {
      cancel = this.#options.clock.after(limitMs, resolve);
    });
    await Promise.race([this.#reconnector.drained(), expired]);
    cancel?.();
  }
}
