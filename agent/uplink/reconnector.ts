import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { Report } from '@/common/protocol/report';
import { Backoff } from './backoff';
import type { Credentials } from './credentials';
import { DirectWatch } from './direct-watch';
import { type Hello, type Opened, performHandshake } from './handshake';
import { Pause } from './pause';
import type { Relay } from './relays';
import { Route } from './route';
import { asAppError, tryLater } from './server-error';
import type { Connect, ServerLink } from './server-link';
import { probeServer, type ServerRoute } from './server-reach';
import type { Session } from './session';
import { FOR_APPROVAL, type UplinkStatus } from './uplink-status';

const SKEW_MS_MAX = 30_000;
const RELAY_WAIT_MS_MAX = 1_000;
const PROBED_RELAYS_MAX = 2;
const WAITING_FOR_APPROVAL = `${FOR_APPROVAL}: an admin must approve this node on the "Nodes" page. Reports are queued until then.`;

export interface ReconnectorOptions {
  readonly url: string;
  readonly credentials: Credentials;
  readonly hello: Hello;
  readonly connect: Connect;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** The epoch for a new session. */
  readonly epoch: () => string;
  readonly startSession: (link: ServerLink, opened: Opened) => Promise<Session>;
  /** Called when a connection has ended, or could not be opened. */
  readonly onEnd: (reason: AppError) => void;
}

type LinkStatus = Pick<UplinkStatus, 'state' | 'reason' | 'sinceMs' | 'clockSkewMs' | 'through'>;

interface ConnectionEnd {
  readonly refused: boolean;
  readonly connectedMs: number;
  /** The delay requested by the server. */
  readonly retryAfterMs: number | undefined;
}

/** Maintains one connection to the server, reconnecting as needed. */
export class Reconnector {
  /** Selects a direct or relayed connection. */
  readonly route: Route;
  readonly #options: ReconnectorOptions;
  readonly #directWatch: DirectWatch;
  readonly #backoff: Backoff;
  readonly #pause: Pause;
  #status: LinkStatus;
  #link: ServerLink | undefined;
  #session: Session | undefined;
  /** The relay of the current or last connection. */
  #currentRoute: Relay | undefined;
  #running: Promise<void> | undefined;
  #stopped = false;

  constructor(options: ReconnectorOptions) {
    this.#options = options;
    this.route = new Route(options.clock);
    this.#directWatch = new DirectWatch({
      ...options,
      pins: () => options.credentials.pins,
      onAnswer: () => this.#goDirect(),
    });
    this.#backoff = new Backoff(options.random);
    this.#pause = new Pause(options.clock);
    const sinceMs = options.clock.wallMs();
    this.#status = { state: 'connecting', reason: '', sinceMs, clockSkewMs: null, through: null };
  }

  get status(): LinkStatus {
    return this.#status;
  }

  get isConnected(): boolean {
    return this.#session !== undefined;
  }

  /** The relay of the current connection; undefined for a direct one. */
  get currentRoute(): Relay | undefined {
    return this.#currentRoute;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Sends a report that is in the outbox. Without a connection, it waits there. */
  offer(report: Report): void {
    this.#session?.offer(report);
  }

  /** @throws {AppError} UNREACHABLE without a connection */
  requireLink(): ServerLink {
    if (this.#session !== undefined && this.#link !== undefined) return this.#link;
    const why = this.#status.reason === '' ? '' : `: ${this.#status.reason}`;
    throw new AppError('UNREACHABLE', `This agent is not connected to its server${why}`);
  }

  /** Resolves when no live report is in flight. */
  async drained(): Promise<void> {
    await this.#session?.drained();
  }

  /** See `ServerReach.probe`. A success also ends the wait for the next session. */
  async probe(route: ServerRoute): Promise<string | undefined> {
    const target = { ...this.#options, pins: () => this.#options.credentials.pins };
    const { relays } = this.route;
    const known = route === 'relay' ? [this.#currentRoute, ...(relays?.list() ?? [])] : [];
    const others = [...new Map(known.flatMap((one) => (one ? [[one.id, one]] : []))).values()];
    const dials = others
      .slice(0, PROBED_RELAYS_MAX)
      .map((one) => relays?.dial.bind(relays, one, 0));
    let error: AppError | undefined;
    for (const dial of this.#currentRoute ? [...dials, undefined] : [undefined, ...dials]) {
      error = await probeServer(target, dial);
      if (error?.code === 'BUSY') return undefined;
      if (error === undefined) break;
    }
    if (error === undefined && this.#status.state === 'waiting') this.#pause.end();
    return error?.message;
  }

  /** Reconnects without backoff, because the server is healthy. */
  reconnect(reason: string): void {
    this.#link?.close(tryLater(reason, 0));
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#pause.end();
    this.reconnect('The agent is stopping.');
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      const { refused, connectedMs, retryAfterMs } = await this.#connectOnce();
      if (this.#stopped) return;
      const delayMs = this.#backoff.nextDelayMs(refused, connectedMs, retryAfterMs);
      const isServerBusy = retryAfterMs !== undefined;
      await this.#pause.forMs(isServerBusy ? delayMs : this.#soonerByRelay(delayMs));
    }
  }

  /**
   * A relay without recent failures is tried immediately, however long the direct route has been
   * down.
   */
  #soonerByRelay(delayMs: number): number {
    if (this.route.next() === undefined) return delayMs;
    return Math.min(delayMs, this.#options.random.next() * RELAY_WAIT_MS_MAX);
  }

  /** Runs one connection until it closes. */
  async #connectOnce(): Promise<ConnectionEnd> {
    const { url, clock, log } = this.#options;
    const route = this.route.next();
    this.#currentRoute = route;
    const link = this.#connect(route);
    this.#link = link;
    let connectedAtMs: number | undefined;
    try {
      await this.#open(link, route);
      connectedAtMs = clock.nowMs();
      this.route.reached(route);
      if (route !== undefined) this.#directWatch.start();
      log.info('connected', { url, through: route?.name ?? '' });
    } catch (error) {
      link.close(asAppError(error));
    }
    const reason = await link.ended;
    this.#options.onEnd(reason);
    this.#directWatch.stop();
    this.#session?.close();
    this.#session = undefined;
    const isRouteFailing = route !== undefined && connectedAtMs === undefined;
    if (isRouteFailing || reason.code === 'UNREACHABLE') this.route.failed(route);
    const refused = reason.code !== 'UNREACHABLE' && reason.code !== 'BUSY';
    if (!this.#stopped) this.#signalEnd(refused, reason);
    return {
      refused,
      connectedMs: connectedAtMs === undefined ? 0 : clock.nowMs() - connectedAtMs,
      retryAfterMs: reason.retryAfterMs,
    };
  }

  #connect(route: Relay | undefined): ServerLink {
    const { url, connect, clock } = this.#options;
    const { relays } = this.route;
    if (route === undefined || relays === undefined) return connect(url, clock);
    return connect(url, clock, () => relays.dial(route, 0));
  }

  #goDirect(): void {
    this.#options.log.info('the server is directly reachable again');
    this.route.directAnswers();
    this.reconnect('The server is directly reachable again.');
  }

  async #open(link: ServerLink, route: Relay | undefined): Promise<void> {
    const { hello, log, epoch, startSession } = this.#options;
    const opened = await performHandshake(link, {
      ...this.#options,
      hello: { ...hello, epoch: epoch(), through: route?.id ?? '' },
    });
    const through = route?.name ?? null;
    const { clockSkewMs, admission } = opened;
    if (Math.abs(clockSkewMs) > SKEW_MS_MAX) {
      log.warn('clock skew with the server, synchronise the clocks', { clockSkewMs });
    }
    if (admission === 'pending') {
      log.info('waiting for approval');
      this.#setStatus({ state: 'waiting', reason: WAITING_FOR_APPROVAL, clockSkewMs, through });
      return;
    }
    this.#session = await startSession(link, opened);
    this.#setStatus({ state: 'connected', reason: '', clockSkewMs, through });
  }

  #signalEnd(refused: boolean, { message }: AppError): void {
    const state = refused ? 'refused' : 'waiting';
    if (this.#status.state !== state || this.#status.reason !== message) {
      this.#options.log.warn(refused ? 'rejected by the server' : 'not connected to the server', {
        reason: message,
      });
    }
    this.#setStatus({ state, reason: message, through: null });
  }

  #setStatus(change: Partial<LinkStatus>): void {
    const sinceMs =
      change.state === this.#status.state ? this.#status.sinceMs : this.#options.clock.wallMs();
    this.#status = { ...this.#status, ...change, sinceMs };
  }
}
