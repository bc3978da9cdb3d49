import type { Acknowledgement } from '@/common/alerting/silence';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { MemberView } from '@/common/fleet/member';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { NodeAlertRequest } from '@/common/protocol/node-alerts';
import {
  closedRows,
  type KnownAlerts,
  maintenanceOf,
  openRows,
  type RequestedNode,
  silenceRows,
} from './known-alerts';
import type { LocalSilenceStore } from './local-silence-store';
import { conditionOf, problemReportOf } from './problem-registry';
import type { SilenceForwarderDeps } from './silence-forwarder';

export interface AlertRequestsDeps {
  readonly clock: Clock;
  readonly uplink: SilenceForwarderDeps['uplink'];
  readonly checks: () => readonly CheckReport[];
  readonly self: () => MemberView;
  readonly silences: LocalSilenceStore;
  /** This node's notifiers and their state. */
  readonly members: {
    known(): Promise<KnownAlerts>;
    /** Sends this node's current silences to them immediately. */
    broadcastSilences(): Promise<void>;
    /** @throws {AppError} with the reason why the acknowledgement failed */
    take(incidentId: string, ack: Acknowledgement | null): Promise<void>;
  };
}

/** Serves local alert requests from the server or, while it is offline, from peers. */
export class AlertRequests {
  readonly #deps: AlertRequestsDeps;

  constructor(deps: AlertRequestsDeps) {
    this.#deps = deps;
  }

  /**
   * @returns the response documented in `nodeAlertRequest`
   * @throws {AppError}
   */
  async ask(request: NodeAlertRequest): Promise<unknown> {
    const { uplink } = this.#deps;
    const { state, rejection } = uplink.status();
    // A server that rejects reports does not know the current problems.
    if (state !== 'connected' || rejection?.hasResponded) return this.#answer(request);
    try {
      return await uplink.askAlerts(request);
    } catch (error) {
      if (AppError.is(error) && error.code === 'UNREACHABLE') return this.#answer(request);
      throw error;
    }
  }

  async #answer(request: NodeAlertRequest): Promise<unknown> {
    const { members } = this.#deps;
    switch (request.ask) {
      case 'incidents':
        return openRows(await members.known(), this.#node());
      case 'history':
        return closedRows(await members.known(), this.#node());
      case 'silences':
        return silenceRows(await members.known(), this.#node());
      case 'maintenance':
        return maintenanceOf(await members.known(), this.#node());
      case 'silence':
        return this.#silence(request);
      case 'unsilence':
        return this.#unsilence(request.id);
      case 'acknowledge':
        await members.take(request.id, this.#ackOf(request));
        return { id: request.id };
      case 'unacknowledge':
        await members.take(request.id, null);
        return { id: request.id };
    }
  }

  async #silence(request: Extract<NodeAlertRequest, { ask: 'silence' }>) {
    const { self, silences, members } = this.#deps;
    const { id } = silences.add(self().metadata.id, request);
    await members.broadcastSilences();
    return { id };
  }

  async #unsilence(id: string | undefined) {
    const { self, silences, members } = this.#deps;
    const ended = silences.end(self().metadata.id, id);
    if (ended > 0) await members.broadcastSilences();
    return { ended };
  }

  #ackOf({
    comment,
    untilMs,
    isSticky,
  }: Extract<NodeAlertRequest, { ask: 'acknowledge' }>): Acknowledgement {
    const { clock, self } = this.#deps;
    return { by: self().metadata.name, atMs: clock.wallMs(), comment, untilMs, isSticky };
  }

  #node(): RequestedNode {
    const { checks, clock, self } = this.#deps;
    const { metadata } = self();
    const wrong = problemReportOf(metadata.id, checks()).subjects.failing.map((problem) =>
      conditionOf(problem, { metadata }),
    );
    return { metadata, wrong, nowMs: clock.wallMs() };
  }
}
