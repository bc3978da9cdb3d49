import type { Membership } from '@/agent/cluster/gossip/membership';
import type { PeerRpc } from '@/agent/cluster/peer-rpc';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { ALERTS, type AlertPeerRequest } from './alert-peer-protocol';

/** Gossip and its wire, while there are some. */
export interface PeerRequestLink {
  readonly membership: Pick<Membership, 'self' | 'find'>;
  readonly letters: PeerRpc;
}

export interface SentRequest {
  readonly letter: AlertPeerRequest;
  /** Changes whenever the request does. */
  readonly mark: unknown;
  /** It goes out though the same was taken before. */
  readonly isRepeated?: boolean;
  readonly onTaken?: () => void;
}

/** Writes to other agents of alerts: to each the newest of a kind, until it was taken. */
export class AlertPeerSender {
  readonly #log: Log;
  /** By receiver and kind. */
  readonly #taken = new Map<string, unknown>();
  readonly #open = new Set<string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Calls again until it was taken; nothing goes out while the one before is under way. */
  send(
    live: PeerRequestLink,
    to: string,
    { letter, mark, isRepeated, onTaken }: SentRequest,
  ): void {
    const place = `${to} ${letter.kind}`;
    if (this.#open.has(place) || (isRepeated !== true && this.#taken.get(place) === mark)) return;
    this.#open.add(place);
    void this.deliver(live, to, letter).then((isTaken) => {
      this.#open.delete(place);
      if (!isTaken) return;
      this.#taken.set(place, mark);
      onTaken?.();
    });
  }

  /** Forces a resend, because the notifier may have changed. */
  forget(): void {
    this.#taken.clear();
  }

  /** @returns whether it was taken */
  async deliver(live: PeerRequestLink, to: string, request: AlertPeerRequest): Promise<boolean> {
    const answer = await this.ask(live, to, request);
    // Older agents never accept silences, so a retry is pointless.
    return answer === true || (request.kind === 'silences' && answer !== undefined);
  }

  /** @returns undefined when nobody answers */
  async ask({ membership, letters }: PeerRequestLink, to: string, request: AlertPeerRequest) {
    const receiver = membership.find(to)?.card;
    if (receiver === undefined) return undefined;
    try {
      return await letters.send(receiver, ALERTS, request);
    } catch (error) {
      this.#log.info('failed to send alert state to a peer', { to, reason: messageOf(error) });
      return undefined;
    }
  }
}
