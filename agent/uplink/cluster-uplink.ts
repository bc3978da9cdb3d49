import { join } from 'node:path';
import type { Cluster } from '@/agent/cluster/cluster';
import { type TunnelCounts, TunnelEndpoint } from '@/agent/cluster/tunnel/tunnel-endpoint';
import type { ClusterTransport } from '@/agent/cluster/wire';
import { readZoneFiles } from '@/agent/cluster/zone-files';
import type { ResolvedGossipSettings } from '@/agent/config/gossip-settings';
import { atNextTick } from '@/agent/platform/shared-tick';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import type { GossipSelf, ZoneModules } from '@/common/protocol/zone-config';
import { type AppliedModulesSources, appliedModules } from './applied-modules';
import { MemberRelays } from './member-relays';
import type { Uplink } from './uplink';
import type { UplinkStatus } from './uplink-status';
import { type KnownZones, ZoneStore } from './zone-store';

export interface ClusterUplinkDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly dataDirectory: string;
  readonly choice: ResolvedGossipSettings;
  readonly cluster: Cluster;
  readonly modules: AppliedModulesSources['modules'] & {
    applyZoneModules(zoneModules: ZoneModules | undefined): Promise<void>;
    /** Ends this node's duties in its current zone. Never rejects. */
    leaveZone(): Promise<void>;
  };
  readonly uplink: Pick<Uplink, 'follow' | 'onKeyChanged' | 'setRelays' | 'dialServer'> & {
    status(): Pick<UplinkStatus, 'state' | 'through'>;
  };
}

/** Interval for reporting the gossip address and attaching endpoints to a new transport. */
const LOOK_EVERY_MS = 2_000;
/** A shorter outage, such as a server restart, does not elect another relay. */
const ROUTE_HOLD_MS = 120_000;

/**
 * Connects the cluster and the uplink. Zones, keys and seeds arrive from the server. Reports go
 * through relays if there is no direct route, and this agent relays those of its peers.
 */
export class ClusterUplink {
  readonly #deps: ClusterUplinkDeps;
  readonly #store: ZoneStore;
  readonly #endpoint: TunnelEndpoint;
  #served: ClusterTransport | undefined;
  #cancelLook: Cancel = () => undefined;
  #reachedMs = Number.NEGATIVE_INFINITY;
  #reachesServer = false;
  /** The configuration to apply once this node has left its zone. */
  #afterLeave: { known: KnownZones; keyZones: readonly string[] } | undefined;

  constructor(deps: ClusterUplinkDeps) {
    const { clock, log, dataDirectory, cluster, uplink } = deps;
    this.#deps = deps;
    this.#store = new ZoneStore({
      dataDirectory,
      log: log.part('zones'),
      self: () => this.#self(),
      modules: () => appliedModules(deps, this.#store.known?.keyZones ?? []),
      onChange: (known, keyZones) => this.#zonesChanged(known, keyZones),
    });
    this.#endpoint = new TunnelEndpoint({
      clock,
      log: log.part('relay'),
      isRelay: () => cluster.membership?.self.metadata.isRelay ?? false,
      isConnected: () => uplink.status().state === 'connected',
      dialServer: (hops) => uplink.dialServer(hops),
    });
  }

  /** Call before the cluster starts, so that it uses the last assigned zone. */
  start(): void {
    const { cluster, uplink } = this.#deps;
    if (this.#store.known !== undefined) this.#applyZones(this.#store.known, []);
    uplink.follow({ zones: this.#store });
    uplink.onKeyChanged(() => cluster.identityChanged());
    cluster.setPlaces(() => this.#store.known?.zones ?? this.#zonesOfFiles());
    uplink.setRelays(
      new MemberRelays(() => {
        const { membership, places, wire } = cluster;
        return membership && wire && { membership, places, wire: wire.tunnels };
      }),
    );
    this.#look();
  }

  stop(): void {
    this.#cancelLook();
    this.#endpoint.stop();
  }

  /** Whether it reaches the server directly, or did so recently. */
  get reachesServer(): boolean {
    return this.#reachesServer;
  }

  /** The traffic relayed for peers. */
  tunnels(): TunnelCounts {
    return this.#endpoint.counts();
  }

  /** Gossip keeps the old zone's keys in memory until the new configuration is applied. */
  #zonesChanged(known: KnownZones, keyZones: readonly string[]): void {
    const { cluster, modules, log } = this.#deps;
    if (this.#afterLeave !== undefined) {
      this.#afterLeave.known = known;
      this.#afterLeave.keyZones = [...this.#afterLeave.keyZones, ...keyZones];
    } else if (cluster.wouldLeaveFor(known.zone)) {
      const pending = { known, keyZones };
      this.#afterLeave = pending;
      modules
        .leaveZone()
        .then(() => {
          this.#afterLeave = undefined;
          this.#applyZones(pending.known, pending.keyZones);
        })
        .catch((error: unknown) => log.error('zone change failed', { reason: messageOf(error) }));
    } else this.#applyZones(known, keyZones);
  }

  #applyZones(
    { zone, peers, nodes, modules, revoked = [] }: KnownZones,
    keyZones: readonly string[],
  ): void {
    const { cluster } = this.#deps;
    cluster.setRevoked(revoked);
    cluster.setServerZone(zone);
    cluster.placesChanged();
    cluster.setServerSeeds(
      peers.map(({ address }) => address),
      nodes,
    );
    void this.#deps.modules.applyZoneModules(modules);
    for (const each of keyZones) cluster.keysChanged(each);
  }

  /** A standalone agent's zones, from `<data>/zones/<zone>.yaml`. */
  #zonesOfFiles(): readonly ZonePlace[] {
    const { dataDirectory, log } = this.#deps;
    const { places, faults } = readZoneFiles(join(dataDirectory, 'zones'));
    for (const fault of faults) log.warn('invalid zone', { fault });
    return places;
  }

  #self(): GossipSelf {
    const { choice, cluster } = this.#deps;
    return {
      mayRelay: choice.isEnabled && choice.relay !== 'never',
      addresses: [...(cluster.membership?.self.metadata.addresses ?? [])],
      isLone: !choice.isEnabled && choice.relay !== 'never',
    };
  }

  #checkRoute(): void {
    const { clock, cluster, uplink } = this.#deps;
    const { state, through } = uplink.status();
    if (state === 'connected' && through === null) this.#reachedMs = clock.nowMs();
    const reachesServer = clock.nowMs() - this.#reachedMs < ROUTE_HOLD_MS;
    if (reachesServer === this.#reachesServer) return;
    this.#reachesServer = reachesServer;
    cluster.factsChanged();
  }

  #look(): void {
    const { clock, cluster } = this.#deps;
    const { wire } = cluster;
    if (wire !== this.#served) wire?.tunnels.serve(this.#endpoint);
    this.#served = wire;
    this.#store.selfChanged();
    this.#checkRoute();
    this.#cancelLook = atNextTick(clock, LOOK_EVERY_MS, () => this.#look());
  }
}
