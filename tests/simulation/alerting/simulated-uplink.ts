import { followAlerts } from '@/agent/uplink/alert-follower';
import { Backoff } from '@/agent/uplink/backoff';
import { newEpoch } from '@/agent/uplink/epoch';
import { ReportAcceptance } from '@/agent/uplink/report-acceptance';
import type { ServerLink } from '@/agent/uplink/server-link';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { REPORT_INTERVAL_MS } from '@/common/fleet/node';
import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import { REJECTION_CODES } from '@/common/protocol/rejection';
import type { Report } from '@/common/protocol/report';
import { savedAlerts } from '@/common/protocol/saved-alerts';
import { quietLog } from '../../support/test-database';
import type { SimulatedNode } from './crashing-agent';
import type { ServerProcess } from './crashing-server';
import type { HandoverWorld } from './handover-world';

export interface StoredReport {
  readonly epoch: string;
  readonly sequence: number;
  readonly checks: readonly ReportedCheckStatus[];
}

/** A backlog takes a while, during which the server's statuses are outdated. */
const BACKLOG_PER_STEP = 2;

/** The uplink's lanes and timings, without sockets. Its outbox survives a crash. */
export class SimulatedUplink {
  readonly acceptance: ReportAcceptance;
  readonly #world: HandoverWorld;
  readonly #node: SimulatedNode;
  readonly #clock: Clock;
  readonly #backoff: Backoff;
  readonly #epoch: string;
  #sequence = 0;
  #draft: ReportedCheckStatus[] = [];
  #closeMs = Number.POSITIVE_INFINITY;
  #cancelClose: Cancel | undefined;
  #live: StoredReport[] = [];
  #link: { server: ServerProcess; ended: AbortController; sinceMs: number } | undefined;
  #retryMs: number;
  /** Uploads wait for the next step, so that the database's real speed cannot change a story. */
  readonly #uploads: (() => void)[] = [];

  constructor(world: HandoverWorld, node: SimulatedNode, clock: Clock) {
    [this.#world, this.#node, this.#clock] = [world, node, clock];
    this.acceptance = new ReportAcceptance(clock);
    this.#backoff = new Backoff(world.random);
    this.#epoch = newEpoch(clock, world.random);
    this.#retryMs = clock.nowMs() + world.random.next() * 3_000;
    this.#closeWithin(REPORT_INTERVAL_MS);
  }

  status() {
    const state = this.#link ? ('connected' as const) : ('waiting' as const);
    const { rejection } = this.acceptance;
    return { serverUrl: 'wss://ops.example.org', state, reason: '', rejection };
  }

  add(section: string, ...items: readonly unknown[]): void {
    if (section === 'checks') this.#draft.push(...(items as ReportedCheckStatus[]));
    if (items.length > 0) this.#closeWithin(section === 'checkEvents' ? 100 : 1_000);
  }

  disconnect(): void {
    this.#link?.ended.abort();
    this.#link = undefined;
    this.#live = [];
  }

  /** Connects if it is time to, and sends reports. */
  async step(): Promise<void> {
    const { server } = this.#world;
    const isReachable = server.isUp && !this.#node.isCut;
    if (this.#link && !(isReachable && this.#link.server === server)) this.#fail();
    if (this.#link === undefined) {
      if (this.#clock.nowMs() < this.#retryMs) return;
      if (!isReachable) return this.#fail();
      this.#connect(server);
    }
    this.#releaseUploads();
    await server.drain();
    const { outbox } = this.#node;
    const live = this.#live.splice(0);
    const backlog = outbox.filter((one) => !live.includes(one)).slice(0, BACKLOG_PER_STEP);
    for (const report of [...live, ...backlog]) await this.#send(server, report);
  }

  #releaseUploads(): void {
    if (this.#clock.nowMs() < (this.#link?.sinceMs ?? 0) + this.#node.uploadDelayMs) return;
    for (const upload of this.#uploads.splice(0)) upload();
  }

  #fail(): void {
    const nowMs = this.#clock.nowMs();
    const connectedMs = nowMs - (this.#link?.sinceMs ?? nowMs);
    this.disconnect();
    this.acceptance.noteEnd(new AppError('UNREACHABLE', 'no connection'));
    this.#retryMs = nowMs + this.#backoff.nextDelayMs(false, connectedMs);
  }

  #connect(server: ServerProcess): void {
    const ended = new AbortController();
    this.#link = { server, ended, sinceMs: this.#clock.nowMs() };
    const { id, process } = this.#node;
    const isOpen = () => !ended.signal.aborted && server.isUp && !this.#node.isCut;
    const link: Pick<ServerLink, 'ended' | 'alerts' | 'reportNotifications'> = {
      ended: new Promise((resolve) => ended.signal.addEventListener('abort', resolve as never)),
      reportNotifications: async (saved) => {
        await new Promise<void>((resolve) => this.#uploads.push(resolve));
        if (isOpen()) await server.agents.recordNotifications(id, savedAlerts.parse(saved));
        if (!isOpen()) throw new AppError('UNREACHABLE', 'no connection');
      },
      alerts(take) {
        const follow = async () => {
          for await (const config of server.agents.follow(id, ended.signal))
            if (isOpen()) take(JSON.parse(JSON.stringify(config)));
        };
        if (isOpen()) follow().catch(() => undefined);
      },
    };
    void followAlerts(link as ServerLink, { alerts: process.alerts.configStore, log: quietLog });
  }

  async #send(server: ServerProcess, report: StoredReport): Promise<void> {
    const { id: nodeId, outbox } = this.#node;
    if (this.#world.isDiskFull) {
      const reasonCode = REJECTION_CODES.serverFailure;
      this.acceptance.noteResponse(report as Report, { kind: 'busy', reason: 'full', reasonCode });
      return;
    }
    const origin = { ...report, nodeId, atMs: 0, currentEpoch: this.#epoch };
    await server.ingest(origin, report.checks).catch((error: unknown) => {
      if (server.isUp) throw error;
    });
    if (!server.isUp) return;
    outbox.splice(outbox.indexOf(report), 1);
    if (report.epoch !== this.#epoch) this.acceptance.noteEarlierRun();
    this.acceptance.noteResponse(report as Report, { kind: 'taken', reason: '' });
  }

  #closeWithin(delayMs: number): void {
    if (this.#closeMs <= this.#clock.nowMs() + delayMs) return;
    this.#closeMs = this.#clock.nowMs() + delayMs;
    this.#cancelClose?.();
    this.#cancelClose = this.#clock.after(delayMs, () => {
      const checks = this.#draft.splice(0);
      const report = { epoch: this.#epoch, sequence: ++this.#sequence, checks };
      this.#node.outbox.push(report);
      if (this.#link) this.#live.push(report);
      this.#closeMs = Number.POSITIVE_INFINITY;
      this.#closeWithin(REPORT_INTERVAL_MS);
    });
  }
}
