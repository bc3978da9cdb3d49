import type { Acknowledgement } from '@/common/alerting/silence';
import { AppError, messageOf } from '@/common/base/errors';
import type { MemberView } from '@/common/fleet/member';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import type { AlertConfigStore } from './alert-config-store';
import type { AlertPeerRequest } from './alert-peer-protocol';
import type { AlertPeerSender, PeerRequestLink } from './alert-peer-sender';
import { type AlertRole, STANDBY_COUNT } from './alert-role';
import type { FallbackNotifier } from './fallback-notifier';
import { type KnownAlerts, knownAlerts } from './known-alerts';
import type { LocalSilenceStore } from './local-silence-store';
import { notifierRanking } from './notifier-ranking';
import type { Receivers, SilenceForwarder } from './silence-forwarder';

export interface MemberAlertsDeps {
  readonly configStore: AlertConfigStore;
  readonly silences: LocalSilenceStore;
  readonly silencePost: SilenceForwarder;
  readonly post: AlertPeerSender;
  readonly fallbackNotifier: FallbackNotifier;
  readonly self: () => MemberView;
  /** The members of this agent's zone. */
  readonly members: () => readonly MemberView[];
  readonly role: () => AlertRole;
  /** Undefined while this agent does not gossip. */
  readonly live: () => PeerRequestLink | undefined;
  readonly plan: () => Pick<FallbackConfig, 'silences'>;
}

/** Alert queries and actions between members while their server is offline. */
export class MemberAlerts {
  readonly #deps: MemberAlertsDeps;

  constructor(deps: MemberAlertsDeps) {
    this.#deps = deps;
  }

  /** The notifier's view of this node, or the local view as a fallback. */
  async known(): Promise<KnownAlerts> {
    const { post, live, role, self } = this.#deps;
    const [present, now] = [live(), role()];
    if (now.is === 'say' && present !== undefined) {
      const answer = knownAlerts.safeParse(await post.ask(present, now.to, { kind: 'ask' }));
      if (answer.success) return answer.data;
    }
    return this.knownOf(self());
  }

  knownOf({ metadata }: Pick<MemberView, 'metadata'>): KnownAlerts {
    const { configStore, silences, plan } = this.#deps;
    const { notificationLog } = configStore;
    const incidents = notificationLog.incidents.filter(({ subjects }) =>
      subjects.some(({ condition }) => condition.nodeId === metadata.id),
    );
    const ids = new Set(incidents.map(({ id }) => id));
    const ordered = plan().silences.filter(
      ({ id, matcher: { nodeIds } }) =>
        !notificationLog.endedSilenceIds.includes(id) &&
        (nodeIds.length === 0 || nodeIds.includes(metadata.id)),
    );
    return {
      told: {
        ...notificationLog,
        incidents,
        told: notificationLog.told.filter((one) => ids.has(one.incidentId)),
      },
      silences: [...ordered, ...silences.all([metadata])],
    };
  }

  /** Sends silences to the notifier and its standbys. */
  syncSilences(): void {
    const { silencePost, self, live } = this.#deps;
    silencePost.look(self().metadata.id, live(), this.#receivers());
  }

  broadcastSilences(): Promise<void> {
    const { silencePost, self, live } = this.#deps;
    return silencePost.sendToPeers(self().metadata.id, live(), this.#receivers());
  }

  /** @throws {AppError} with the reason why the acknowledgement failed */
  async take(incidentId: string, ack: Acknowledgement | null): Promise<void> {
    const { live, post, role, self, fallbackNotifier } = this.#deps;
    const [present, now] = [live(), role()];
    if (now.is === 'tell') return fallbackNotifier.take(incidentId, ack, self().metadata.id);
    const request = { kind: 'take', incidentId, ack } as const;
    const answer =
      now.is === 'say' && present !== undefined
        ? await post.ask(present, now.to, request)
        : 'No fallback notifier or server is available.';
    if (answer === true) return;
    const why = typeof answer === 'string' ? answer : 'The fallback notifier is not responding.';
    throw new AppError('CONFLICT', why);
  }

  /** @returns true, or the reason for the rejection */
  acknowledgeForPeer(
    nodeId: string,
    { incidentId, ack }: Extract<AlertPeerRequest, { kind: 'take' }>,
  ) {
    try {
      this.#deps.fallbackNotifier.take(incidentId, ack, nodeId);
      return true;
    } catch (error) {
      return messageOf(error);
    }
  }

  #receivers(): Receivers {
    const { self } = this.#deps;
    const members = this.#deps.members();
    const selfId = self().metadata.id;
    const ids = notifierRanking(members)
      .ids.slice(0, 1 + STANDBY_COUNT)
      .filter((id) => id !== selfId);
    const alive = members
      .filter(({ state }) => state === 'alive')
      .map(({ metadata }) => metadata.id);
    return { ids, isSilent: (id) => !alive.includes(id) };
  }
}
