import type { Membership } from '@/agent/cluster/gossip/membership';
import type { PeerRpc, RpcSender } from '@/agent/cluster/peer-rpc';
import { atNextTick } from '@/agent/platform/shared-tick';
import type { Condition } from '@/common/alerting/alert';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import { mergeSaved } from '@/common/alerting/engine/merge-saved';
import { serverOutage } from '@/common/alerting/server-outage';
import type { Cancel } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { MemberView, NotifierState } from '@/common/fleet/member';
import type { CheckReport } from '@/common/monitoring/check-report';
import { withoutExpired } from '@/common/node/delivery/apply-effects';
import type { ChannelSender } from '@/common/node/delivery/channel-sender';
import type { NodeAlertRequest } from '@/common/protocol/node-alerts';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { AlertConfigStore } from './alert-config-store';
import { ALERTS, alertPeerRequest } from './alert-peer-protocol';
import { AlertPeerSender, type PeerRequestLink } from './alert-peer-sender';
import { AlertRequests } from './alert-requests';
import { type AlertRole, alertRole, standbysOf } from './alert-role';
import { type AlertPlan, dispatcherSettings } from './dispatcher-settings';
import { FallbackNotifier } from './fallback-notifier';
import { HostProber } from './host-prober';
import { inheritedAlerts, leftOutIdsOf } from './inherited-alerts';
import { LeftOutMembers } from './left-out-members';
import { LocalSilenceStore } from './local-silence-store';
import { MemberAlerts } from './member-alerts';
import { notifierRanking } from './notifier-ranking';
import { ProblemRegistry, problemReportOf } from './problem-registry';
import { ServerWatch, type ServerWatchDeps } from './server-watch';
import { SilenceForwarder, type SilenceForwarderDeps } from './silence-forwarder';

export interface FallbackAlertingDeps extends Pick<ServerWatchDeps, 'clock' | 'afterMs'> {
  readonly uplink: SilenceForwarderDeps['uplink'];
  readonly random: Random;
  readonly log: Log;
  readonly dataDirectory: string;
  readonly courier: ChannelSender;
  readonly cluster: {
    readonly membership: Pick<Membership, 'self' | 'members' | 'find'> | undefined;
    readonly wire: { readonly rpc: PeerRpc } | undefined;
    /** Another running host has this identity, and notifies for it. */
    readonly isClone?: boolean;
    factsChanged(): void;
  };
  readonly checks: () => readonly CheckReport[];
  /** This agent as a member, whether it gossips or not. */
  readonly self: () => MemberView;
  /** Routing from the local configuration, for a standalone agent. */
  readonly ownPlan: () => AlertPlan;
}

/** Who currently sends notifications for this node. */
export interface AlertStatus {
  readonly by: 'server' | 'self' | 'member' | 'nobody';
  /** The notifier's name. */
  readonly member: string;
  /** The number of channels available to this agent. */
  readonly channels: number;
}

const LOOK_EVERY_MS = 2_000;
/** Delay before a new notifier starts, to let others transfer their state. */
const SETTLE_MS = 10_000;
/** Problems are resent so that a lost message cannot leave stale state indefinitely. */
const REPEAT_MS = 60_000;

/**
 * Sends notifications while no server does. One member per zone is the notifier, and the others
 * report their problems to it. The notification log follows the role and returns to the server, so
 * that nothing is sent twice and no recovery is lost.
 */
export class FallbackAlerting {
  readonly configStore: AlertConfigStore;
  readonly #deps: FallbackAlertingDeps;
  readonly #server: ServerWatch;
  readonly #problems = new ProblemRegistry();
  readonly #leftOut: LeftOutMembers;
  readonly #post: AlertPeerSender;
  readonly #notifier: FallbackNotifier;
  readonly #silences: LocalSilenceStore;
  readonly #asked: MemberAlerts;
  readonly #requests: AlertRequests;
  #wire: PeerRpc | undefined;
  #notifierState: NotifierState = 'none';
  #role: AlertRole = { is: 'rest' };
  #roleMs = 0;
  #loggedMs = 0;
  /**
   * This agent sent notifications, possibly before a restart, that the current notifier may lack.
   */
  #isOwing: boolean;
  /** The notifier continues only some of the alerts in the log. */
  #isPartial = false;
  #cancel: Cancel = () => undefined;

  constructor(deps: FallbackAlertingDeps) {
    this.#deps = deps;
    this.#server = new ServerWatch(deps);
    this.#leftOut = new LeftOutMembers(deps.clock);
    this.configStore = new AlertConfigStore(deps.dataDirectory, deps.log);
    this.#isOwing = this.configStore.unreported !== undefined;
    this.#post = new AlertPeerSender(deps.log);
    this.#silences = new LocalSilenceStore(deps);
    const hosts = new HostProber(deps.clock, () => this.#wire);
    this.#notifier = new FallbackNotifier({
      ...deps,
      problems: this.#problems,
      isAgentStopped: (member) => hosts.isAgentStopped(member),
      notificationLog: () => {
        const rejected = this.#server.rejection ? [deps.self(), ...this.#members()] : [];
        const saved = this.configStore.notificationLog;
        const inherited = inheritedAlerts(saved, this.#role, rejected);
        this.#isPartial = inherited !== saved;
        return inherited;
      },
      notes: () => this.#notes(),
      onSending: (notified) => this.configStore.keepForCrash(this.#whole(notified)),
      onNotified: (notified) => {
        this.configStore.keep(this.#whole(notified));
        this.#spread(this.#members());
      },
    });
    const [silences, post] = [this.#silences, this.#post];
    this.#asked = new MemberAlerts({
      configStore: this.configStore,
      post,
      silences,
      self: deps.self,
      fallbackNotifier: this.#notifier,
      silencePost: new SilenceForwarder({ ...deps, silenceStore: silences, post }),
      members: () => this.#members(),
      role: () => this.#role,
      live: () => this.#live(),
      plan: () => this.#plan(),
    });
    this.#requests = new AlertRequests({ ...deps, silences, members: this.#asked });
  }

  /** The notifier state in this agent's metadata. */
  get teller(): NotifierState {
    return this.#notifierState;
  }

  /** This agent's alerting status. */
  status(): AlertStatus {
    const role = this.#role;
    const channels = this.#plan().channels.length;
    if (role.is === 'tell' && this.#server.isAlone) return { by: 'self', member: '', channels };
    if (role.is === 'say') {
      const member = this.#deps.cluster.membership?.find(role.to)?.metadata.name ?? role.to;
      return { by: 'member', member, channels };
    }
    const isServed = !this.#server.isAlone || notifierRanking(this.#members()).isServed;
    return { by: isServed ? 'server' : 'nobody', member: '', channels };
  }

  /**
   * Handles a local alert request.
   * @throws {AppError}
   */
  ask(request: NodeAlertRequest): Promise<unknown> {
    return this.#requests.ask(request);
  }

  start(): void {
    this.#look();
  }

  async stop(): Promise<void> {
    this.#cancel();
    await this.#notifier.close();
  }

  #look(): void {
    const { clock, cluster } = this.#deps;
    const rpc = cluster.wire?.rpc;
    if (rpc !== this.#wire) rpc?.serve(ALERTS, (from, body) => this.#handlePeerRequest(from, body));
    this.#wire = rpc;
    this.#server.look();
    const canNotify = this.#plan().channels.length > 0 && !cluster.isClone;
    this.#show(this.#server.notifierState(canNotify));
    const members = this.#members();
    this.#take(this.#findRole(members, canNotify));
    this.configStore.isWithheld =
      this.#server.rejection !== undefined || leftOutIdsOf(this.#role) !== undefined;
    this.#asked.syncSilences();
    this.#act(members);
    this.#cancel = atNextTick(clock, LOOK_EVERY_MS, () => this.#look());
  }

  /** Adds the alerts that the notifier does not continue, which would otherwise be forgotten. */
  #whole(notified: SavedAlerts): SavedAlerts {
    if (!this.#isPartial) return notified;
    const whole = mergeSaved(this.configStore.notificationLog, notified);
    return withoutExpired(whole, this.#deps.clock.wallMs());
  }

  #findRole(members: readonly MemberView[], canNotify: boolean): AlertRole {
    const { isAlone, hasServer, isRevoked, isQuarantined } = this.#server;
    const hasLostServer = isAlone && hasServer && !isRevoked;
    const isException = this.#leftOut.reviewSelf(
      hasLostServer && notifierRanking(members).isServed,
    );
    return alertRole({
      isAlone,
      hasServer,
      canNotify,
      members,
      selfId: this.#deps.self().metadata.id,
      isLeftOut: isException || (hasLostServer && isQuarantined),
      leftOutPeerIds: this.#leftOut.peerIds(members),
    });
  }

  #show(notifierState: NotifierState): void {
    if (notifierState === this.#notifierState) return;
    this.#notifierState = notifierState;
    this.#deps.cluster.factsChanged();
  }

  /** A server's configuration overrides the local one, until the node is revoked. */
  #plan(): AlertPlan {
    const { hasServer, isRevoked } = this.#server;
    const config = hasServer && !isRevoked ? this.configStore.config : undefined;
    return config ?? this.#deps.ownPlan();
  }

  /** Includes the local silences that these members created while the server was offline. */
  #planOf(members: readonly MemberView[]): AlertPlan {
    const plan = this.#plan();
    const own = this.#silences.all(members.map(({ metadata }) => metadata));
    return own.length === 0 ? plan : { ...plan, silences: [...plan.silences, ...own] };
  }

  /** The members of this agent's zone; empty without gossip. */
  #members(): readonly MemberView[] {
    const { membership } = this.#deps.cluster;
    const zone = membership?.self.metadata.zone;
    return membership?.members().filter(({ metadata }) => metadata.zone === zone) ?? [];
  }

  #take(role: AlertRole): void {
    if (JSON.stringify(role) === JSON.stringify(this.#role)) return;
    this.#deps.log.info('notifier changed', { role });
    const before = this.#role;
    this.#role = role;
    this.#roleMs = this.#deps.clock.nowMs();
    this.#post.forget();
    // A report from an earlier outage would resolve the alerts that have opened since.
    if (before.is !== 'tell') this.#problems.forgetUpTo(this.#roleMs - REPEAT_MS - SETTLE_MS);
    else if (role.is !== 'tell') this.#problems.forgetUpTo(this.#roleMs);
    // Without the flag, the peer stops notifying and uploads its log.
    if (before.is === 'say' && before.isLeftOut) this.#logTransition(before.to);
    void this.#notifier.close().then((hasNotified) => {
      this.#isOwing ||= hasNotified;
    });
  }

  #act(members: readonly MemberView[]): void {
    const role = this.#role;
    const { clock, self, checks } = this.#deps;
    if (role.is === 'say') this.#logTransition(role.to, role.isLeftOut);
    if (role.is !== 'tell' || clock.nowMs() - this.#roleMs < SETTLE_MS) return;
    const selected = members.filter(
      ({ metadata }) => role.isWhole || role.leftOutIds?.includes(metadata.id),
    );
    const watched = selected.length > 0 ? selected : [self()];
    const { id } = self().metadata;
    this.#problems.note(id, problemReportOf(id, checks()), clock.nowMs());
    const covered = this.#server.rejection?.covered;
    this.#notifier.look(
      { ...dispatcherSettings(this.#planOf(watched), watched), ...(covered && { covered }) },
      watched,
      role.leftOutIds ? [] : this.#outage(watched),
    );
    this.#spread(members);
  }

  /** The server outage, if this agent is the one to announce it. */
  #outage(watched: readonly MemberView[]): readonly Condition[] {
    const { announcerId } = this.#plan();
    const sinceMs = this.#server.outageSinceMs;
    if (sinceMs === undefined || !watched.some(({ metadata }) => metadata.id === announcerId))
      return [];
    const { zone, name } = this.#deps.self().metadata;
    return [serverOutage(zone, name, sinceMs, this.#server.rejection?.text)];
  }

  #logTransition(to: string, isLeftOut?: true): void {
    const { clock, checks } = this.#deps;
    const live = this.#live();
    if (live === undefined) return;
    const isRepeated = clock.nowMs() - this.#loggedMs >= REPEAT_MS;
    if (isRepeated) this.#loggedMs = clock.nowMs();
    const report = {
      ...problemReportOf(live.membership.self.metadata.id, checks()),
      ...(isLeftOut && { isLeftOut }),
    };
    const mark = JSON.stringify(report);
    this.#post.send(live, to, { request: { kind: 'problems', ...report }, mark, isRepeated });
    const unreported = this.#isOwing ? this.configStore.unreported : undefined;
    if (unreported === undefined) return;
    const onAccepted = () => {
      this.#isOwing = false;
    };
    this.#post.send(live, to, {
      request: { kind: 'told', told: unreported },
      mark: unreported,
      onAccepted,
    });
  }

  /** Replicates the notification log to the standbys. */
  #spread(members: readonly MemberView[]): void {
    const live = this.#live();
    const unreported = this.configStore.unreported;
    if (live === undefined || unreported === undefined || leftOutIdsOf(this.#role)) return;
    for (const heir of standbysOf(notifierRanking(members), live.membership.self.metadata.id)) {
      this.#post.send(live, heir, {
        request: { kind: 'told', told: unreported },
        mark: unreported,
      });
    }
  }

  /** @returns whether the request was accepted, or the response to a query */
  #handlePeerRequest({ id }: RpcSender, body: unknown): unknown {
    const parsed = alertPeerRequest.safeParse(body);
    if (!parsed.success) return false;
    const request = parsed.data;
    const sender = this.#members().find(({ metadata }) => metadata.id === id);
    if (sender === undefined) return false;
    switch (request.kind) {
      case 'problems':
        this.#problems.note(id, request, this.#deps.clock.nowMs());
        this.#leftOut.notePeer(id, request.isLeftOut === true);
        return true;
      case 'silences':
        this.#silences.replace(id, request.silences);
        return true;
      case 'ask':
        return this.#asked.knownOf(sender);
      case 'take':
        return this.#asked.acknowledgeForPeer(id, request);
      case 'told':
        if (sender.metadata.teller === 'none') return false;
        void this.#inherit(request.told);
        return true;
    }
  }

  /**
   * An active notifier continues from the merged state. The server's state stays out of the log,
   * because this agent's copy may be older than the sender's.
   */
  async #inherit(notified: SavedAlerts): Promise<void> {
    await this.#notifier.close();
    this.configStore.keep(mergeSaved(this.configStore.unreported ?? NOTHING_SAVED, notified));
  }

  /** Notes added to fallback notifications. */
  #notes(): readonly string[] {
    const { self } = this.#deps;
    const sender = `sent by ${self().metadata.name} because the server`;
    if (leftOutIdsOf(this.#role)) return [`${sender} has no reports from the affected node`];
    const reason = this.#server.rejection ? 'does not accept reports' : 'is unreachable';
    const offline = this.#server.hasServer ? [`${sender} ${reason}`] : [];
    const others = this.#members()
      .filter(({ metadata, state }) => state === 'dead' && metadata.teller !== 'none')
      .map(({ metadata }) => metadata.name);
    if (others.length === 0) return offline;
    return [
      ...offline,
      `possible duplicate: ${others.join(', ')} may be partitioned and also notify`,
    ];
  }

  #live(): PeerRequestLink | undefined {
    const { membership, wire } = this.#deps.cluster;
    return membership && wire && { membership, rpc: wire.rpc };
  }
}
