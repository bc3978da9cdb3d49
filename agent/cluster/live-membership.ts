import type { ResolvedGossipSettings } from '@/agent/config/gossip-settings';
import type { Cancel, Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { ClusterEvent, MemberChange } from '@/common/fleet/member';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import type { ZoneNodes } from '@/common/protocol/zone-config';
import type { FormerAddresses } from './former-addresses';
import { isPresent } from './gossip/broadcast';
import { type GossipConfig, LAN, LOCAL, WAN } from './gossip/config';
import { Gossip } from './gossip/gossip';
import { electRelays } from './gossip/relay-election';
import { advertisedAddresses, type Interfaces } from './listening';
import { type LocalMetadata, metadataFacts } from './local-metadata';
import { NeighbourSearch } from './neighbour-search';
import { type Resolve, resolveSeeds } from './resolve-seeds';
import { SnapshotFile } from './snapshot-file';
import type { ClusterTransport } from './wire';
import { ZoneContactTracker } from './zone-contact';

export interface LiveMembershipDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly choice: ResolvedGossipSettings;
  readonly zone: string;
  readonly wire: ClusterTransport;
  readonly formerAddresses: FormerAddresses;
  /** The path of the member snapshot file. */
  readonly path: string;
  readonly interfaces: () => Interfaces;
  readonly resolve: Resolve;
  readonly own: () => LocalMetadata;
  /** The last known zone hierarchy. */
  readonly places: () => readonly ZonePlace[];
  readonly zoneNodes: () => ZoneNodes | undefined;
  readonly onChange: (change: MemberChange) => void;
  readonly onEvent: (event: ClusterEvent) => void;
}

const PROFILES: Record<ResolvedGossipSettings['profile'], GossipConfig> = {
  lan: LAN,
  wan: WAN,
  local: LOCAL,
};

/** Limits how often check results update the metadata. */
const FACTS_EVERY_MS = 1_000;
/** A new member needs time to learn the current relays. */
const ELECT_AFTER_MS = 5_000;
/** The interval for refreshing host addresses and resolving seed names. */
const LOOK_EVERY_MS = 60_000;

/** A few gossip rounds, after which other members spread a broadcast. */
const ANNOUNCE_MS = 600;

/** One run of gossip in one zone over one transport. */
export class LiveMembership {
  readonly gossip: Gossip;
  readonly wire: ClusterTransport;
  readonly contact: ZoneContactTracker;
  readonly #deps: LiveMembershipDeps;
  readonly #store: SnapshotFile;
  readonly #search: NeighbourSearch;
  #seeds: readonly string[] = [];
  #seedAddresses: ReadonlyMap<string, readonly string[]> = new Map();
  #published: string;
  #places: string;
  #cancelFacts: Cancel | undefined;
  #cancelLook: Cancel | undefined;
  #cancelElect: Cancel | undefined;
  #mayElect = false;
  #isElected = false;
  #isStopped = false;
  #isRestarting = false;

  constructor(deps: LiveMembershipDeps) {
    const { clock, random, wire, choice, path, zone } = deps;
    const log = deps.log.part('gossip');
    this.#deps = deps;
    this.wire = wire;
    this.#store = new SnapshotFile({ path, log, zone });
    const facts = this.#facts();
    this.#published = JSON.stringify(facts);
    const places = deps.places();
    this.#places = JSON.stringify(places);
    const isAtFormerAddress = deps.formerAddresses.otherThan(facts.addresses).length === 0;
    if (isAtFormerAddress) deps.formerAddresses.save(facts.addresses);
    this.gossip = new Gossip({
      clock,
      random,
      log,
      transport: wire.transport,
      config: { ...PROFILES[choice.profile], deadKeptMs: choice.forgetAfterMs },
      keys: wire.keys,
      epoch: wire.epoch,
      store: this.#store,
      facts,
      places,
      isAtFormerAddress,
    });
    this.contact = new ZoneContactTracker({
      clock,
      gossip: this.gossip,
      seeds: () => this.#otherSeeds(),
      zoneNodes: deps.zoneNodes,
      isReachable: wire.isSealed,
      hasParentZone: () =>
        deps.places().some(({ name, parent }) => name === zone && parent !== null),
    });
    this.#search = new NeighbourSearch({ clock, log, zone, wire, gossip: this.gossip });
    this.gossip.onChange((change) => {
      // The zone's relays may have changed.
      this.factsChanged();
      deps.onChange(change);
    });
    this.gossip.onEvent(deps.onEvent);
  }

  start(seeds: readonly string[]): void {
    this.wire.announce(() => {
      const { name, zone, isRelay } = this.gossip.self.metadata;
      return { name, zone, isRelay };
    });
    this.gossip.start();
    this.seed(seeds);
    if (this.#deps.choice.isDetecting) this.#search.start();
    this.#cancelElect = this.#deps.clock.after(ELECT_AFTER_MS, () => {
      this.#mayElect = true;
      this.factsChanged();
    });
    this.#lookLater();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelFacts?.();
    this.#cancelLook?.();
    this.#cancelElect?.();
    this.#search.stop();
    this.gossip.stop();
    await this.wire.close();
    await this.#store.close();
  }

  /** @param seeds addresses or names, with or without ports */
  seed(seeds: readonly string[]): void {
    this.#seeds = seeds;
    void this.#resolveSeeds();
  }

  /** Asks the other members to keep this one in DNS and generated files for a while after it stops. */
  async announceRestart(): Promise<void> {
    const hasPeers = this.gossip.members().filter(({ state }) => isPresent(state)).length > 1;
    if (!hasPeers) return;
    this.#isRestarting = true;
    this.#reportFacts();
    await new Promise<void>((resolve) => this.#deps.clock.after(ANNOUNCE_MS, resolve));
  }

  /** Schedules a broadcast if this agent's metadata has changed. */
  factsChanged(): void {
    this.#cancelFacts ??= this.#deps.clock.after(FACTS_EVERY_MS, () => {
      this.#cancelFacts = undefined;
      this.contact.update();
      this.#reportFacts();
    });
  }

  /** Call when the zone hierarchy may have changed. */
  placesChanged(): void {
    const places = this.#deps.places();
    const serialized = JSON.stringify(places);
    if (serialized === this.#places) return;
    this.#places = serialized;
    this.gossip.setPlaces(places);
  }

  async #resolveSeeds(): Promise<void> {
    const { resolve, log } = this.#deps;
    const seeds = this.#seeds;
    const resolved = await Promise.all(
      seeds.map(async (seed) => [seed, await resolveSeeds([seed], resolve, log)] as const),
    );
    const addresses = [...new Set(resolved.flatMap(([, each]) => each))];
    const own = new Set([this.wire.address, ...this.gossip.self.metadata.addresses]);
    if (this.#isStopped || seeds !== this.#seeds) return;
    this.#seedAddresses = new Map(resolved);
    this.gossip.setSeeds(addresses.filter((address) => !own.has(address)));
  }

  #otherSeeds(): ReadonlyMap<string, readonly string[]> {
    const { address } = this.wire;
    // A host's own name often resolves to a loopback address.
    const port = /^(?:0\.0\.0\.0|\[::\])(:\d+)$/.exec(address)?.[1];
    const isOwn = (each: string): boolean =>
      each === address || each.replace(/^(?:127[\d.]+|\[::1\])/, '') === port;
    const seeds = this.#seeds.map((seed) => [seed, this.#seedAddresses.get(seed) ?? []] as const);
    return new Map(seeds.filter(([, addresses]) => !addresses.some(isOwn)));
  }

  #lookLater(): void {
    this.#cancelLook = this.#deps.clock.after(LOOK_EVERY_MS, () => {
      this.factsChanged();
      this.placesChanged();
      this.#deps.formerAddresses.save(this.gossip.self.metadata.addresses);
      void this.#resolveSeeds();
      this.#lookLater();
    });
  }

  #reportFacts(): void {
    if (this.#mayElect) this.#elect();
    const facts = this.#facts();
    const serialized = JSON.stringify(facts);
    if (serialized === this.#published) return;
    this.#published = serialized;
    this.gossip.setFacts(facts);
    // The new metadata may change whether it is elected.
    this.factsChanged();
  }

  #elect(): void {
    const { id, zone } = this.gossip.self.metadata;
    const own = this.gossip.members().filter(({ metadata }) => metadata.zone === zone);
    this.#isElected = electRelays(own).includes(id);
  }

  #facts() {
    const { own, choice, zone, wire, interfaces } = this.#deps;
    const addresses = advertisedAddresses(choice, wire.address, interfaces());
    const placement = { zone, addresses, relay: choice.relay, isElected: this.#isElected };
    return {
      ...metadataFacts(own(), placement),
      ...(this.#isRestarting && { isRestarting: true }),
    };
  }
}
