import type { Membership } from '@/agent/cluster/gossip/membership';
import type { PeerRpc } from '@/agent/cluster/peer-rpc';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { ALERTS, type AlertPeerRequest } from './alert-peer-protocol';

/** Membership and peer RPC, available while gossip is running. */
export interface PeerRequestLink {
  readonly membership: Pick<Membership, 'self' | 'find'>;
  readonly rpc: PeerRpc;
}

export interface SentRequest {
  readonly request: AlertPeerRequest;
  /** Changes whenever the request does. */
  readonly mark: unknown;
  /** Send even if the same request was already accepted. */
  readonly isRepeated?: boolean;
  readonly onAccepted?: () => void;
}

/** Sends each peer the latest alert request of each kind until it is accepted. */
export class AlertPeerSender {
  readonly #log: Log;
  /** By receiver and kind. */
  readonly #accepted = new Map<string, unknown>();
  readonly #open = new Set<string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Call repeatedly until accepted. Sends nothing while the previous request is in flight. */
  send(
    live: PeerRequestLink,
    to: string,
    { request, mark, isRepeated, onAccepted }: SentRequest,
  ): void {
    const place = `${to} ${request.kind}`;
    if (this.#open.has(place) || (isRepeated !== true && this.#accepted.get(place) === mark))
      return;
    this.#open.add(place);
    void this.deliver(live, to, request).then((isAccepted) => {
      this.#open.delete(place);
      if (!isAccepted) return;
      this.#accepted.set(place, mark);
      onAccepted?.();
    });
  }

  /** Forces a resend, because the notifier may have changed. */
  forget(): void {
    this.#accepted.clear();
  }

  /** @returns whether the request was accepted */
  async deliver(live: PeerRequestLink, to: string, request: AlertPeerRequest): Promise<boolean> {
    const answer = await this.ask(live, to, request);
    // Older agents never accept silences, so a retry is pointless.
    return answer === true || (request.kind === 'silences' && answer !== undefined);
  }

  /** @returns undefined if there is no response */
  async ask({ membership, rpc }: PeerRequestLink, to: string, request: AlertPeerRequest) {
    const receiver = membership.find(to)?.metadata;
    if (receiver === undefined) return undefined;
    try {
      return await rpc.send(receiver, ALERTS, request);
    } catch (error) {
      this.#log.info('failed to send alert state to a peer', { to, reason: messageOf(error) });
      return undefined;
    }
  }
}
