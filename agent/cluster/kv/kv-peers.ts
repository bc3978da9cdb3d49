import { atNextTick, TICK_MS } from '@/agent/platform/shared-tick';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';
import type { Membership } from '../gossip/membership';
import { bucketOf } from '../gossip/status-hash';
import type { PeerRpc } from '../peer-rpc';
import type { ZoneContact } from '../zone-contact';
import type { KvEntry } from './kv-entry';
import {
  ENTRIES_MAX,
  fittingEntries,
  KV,
  type KvDifference,
  type KvRequest,
  kvAccepted,
  kvDifference,
  kvEntries,
  kvRequest,
} from './kv-peer-protocol';
import type { KvReplica } from './kv-replica';
import { stampMs } from './kv-stamp';

export interface KvPeersDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Membership and peer RPC, available while gossip is running. */
  readonly cluster: {
    readonly membership: Pick<Membership, 'self' | 'members' | 'find'> | undefined;
    readonly contact?: Pick<ZoneContact, 'peersGap' | 'firstSyncGap'>;
    readonly wire: { readonly rpc: PeerRpc } | undefined;
  };
  /** The replica of this agent's current zone. */
  readonly replica: () => KvReplica;
}

/** The pause after a comparison that found differences. */
const AGAIN_MS = 1_000;
/** The anti-entropy interval. A comparison that finds differences is repeated immediately. */
const COMPARE_MS = 30_000;
/** Writes within this window are batched. */
const GATHER_MS = 50;
/** Most members already have older writes. The rest get them through anti-entropy. */
const RECENT_MS = 60_000;
/** Invalid signatures tolerated in an unsolicited request. */
const FORGED_MAX = 10;
/** Fan-out of a new write. It reaches about 98% of the members. */
const FANOUT = 4;

/**
 * Replicates writes through a zone by rumour mongering, and repairs gaps by comparing hashes
 * (Demers et al., 1987).
 */
export class KvPeers {
  readonly #deps: KvPeersDeps;
  /** Keys that others may not know of yet. */
  readonly #pending = new Set<string>();
  /** Partial peers whose entries the replica has received while it is not synchronised. */
  readonly #merged = new Set<string>();
  #served: PeerRpc | undefined;
  #compareMs = 0;
  #cancelLook: Cancel = () => undefined;
  #cancelBroadcast: Cancel | undefined;
  #isStopped = false;
  #isWaiting = false;

  constructor(deps: KvPeersDeps) {
    this.#deps = deps;
  }

  /** Why the replica may lack keys of its zone; empty once it is synchronised, or on a single node. */
  get gap(): string {
    const { cluster, replica } = this.#deps;
    if (replica().isSynchronised) return '';
    const [other] = this.#neighbours(1, this.#merged);
    if (other !== undefined) return 'it is being compared with its peers';
    return cluster.contact?.[replica().isComplete ? 'peersGap' : 'firstSyncGap'] ?? '';
  }

  start(): void {
    this.#isWaiting = false;
    void this.#look().then((isNew) => {
      if (this.#isStopped) return;
      this.#isWaiting = true;
      this.#cancelLook = atNextTick(this.#deps.clock, isNew ? AGAIN_MS : TICK_MS, () =>
        this.start(),
      );
    });
  }

  /** Generators wait for the first comparison, so it does not wait for the next tick. */
  membersChanged(): void {
    if (this.#isStopped || !this.#isWaiting || this.#deps.replica().isSynchronised) return;
    this.#serve();
    this.#isWaiting = false;
    this.#cancelLook();
    this.#cancelLook = this.#deps.clock.after(GATHER_MS, () => this.start());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelLook();
    this.#cancelBroadcast?.();
  }

  /** Broadcasts an entry to the zone. */
  broadcast({ key }: Pick<KvEntry, 'key'>): void {
    this.#pending.add(key);
    this.#cancelBroadcast ??= this.#deps.clock.after(GATHER_MS, () => this.#broadcastPending());
  }

  /** Never rejects. @returns whether it found differences */
  async #look(): Promise<boolean> {
    const { clock, replica } = this.#deps;
    this.#serve();
    // In a new zone, nobody has more than all members together.
    if (this.#merged.size > 0 && this.gap === '') this.#markSynchronised();
    const [awaited] = replica().isSynchronised ? [] : this.#neighbours(1, this.#merged);
    if (awaited === undefined && clock.nowMs() < this.#compareMs) return false;
    replica().prune();
    const other = awaited ?? this.#neighbours(1)[0];
    if (other === undefined) return false;
    const isNew = await this.#compare(other);
    this.#compareMs = clock.nowMs() + (isNew ? 0 : COMPARE_MS);
    return isNew;
  }

  /** Gossip reopens its transport when its zone or keys change. */
  #serve(): void {
    const { clock, cluster } = this.#deps;
    const rpc = cluster.wire?.rpc;
    if (rpc === this.#served) return;
    rpc?.serve(KV, ({ id }, body) => {
      const asker = cluster.membership?.find(id);
      return asker !== undefined && this.#isNeighbour(asker) ? this.#answer(body) : undefined;
    });
    this.#served = rpc;
    this.#merged.clear();
    this.#compareMs = clock.nowMs();
  }

  /** @returns undefined for an invalid request */
  #answer(body: unknown): unknown {
    const read = kvRequest.safeParse(body);
    if (!read.success) return undefined;
    const replica = this.#deps.replica();
    const asked = read.data;
    switch (asked.ask) {
      case 'compare':
        return {
          ...differenceOf(replica, asked.digest),
          wallMs: this.#deps.clock.wallMs(),
          isPartial: !replica.isComplete,
        };
      case 'give':
        return fittingEntries(asked.keys.flatMap((key) => replica.find(key) ?? []));
      case 'take':
        return this.#take(asked.entries, FORGED_MAX);
    }
  }

  /** @returns whether either side received new entries. Never rejects. */
  async #compare(other: MemberMetadata): Promise<boolean> {
    const replica = this.#deps.replica();
    try {
      const compared = await this.#ask(other, { ask: 'compare', digest: [...replica.digest()] });
      const { parts, versions, wallMs, isPartial } = kvDifference.parse(compared);
      replica.recordPeerTime(wallMs);
      const theirs = new Map(versions);
      const lacking = versions.filter((one) => replica.lacks(...one)).map(([key]) => key);
      const better = replica
        .all()
        .filter(
          ({ key, version }) => parts.includes(bucketOf(key)) && version > (theirs.get(key) ?? ''),
        );
      const learnt = lacking.length > 0 && (await this.#fetch(other, this.#rotated(lacking))) > 0;
      if (!versions.some((one) => replica.awaits(...one)))
        this.#caughtUp(replica, other, isPartial);
      const taught = better.length > 0 && (await this.#offer(other, this.#rotated(better))) > 0;
      return learnt || taught;
    } catch (error) {
      const reason = messageOf(error);
      this.#deps.log.debug('key-value sync failed', { with: other.name, reason });
      return false;
    }
  }

  #caughtUp(replica: KvReplica, other: MemberMetadata, isPartial = false): void {
    if (replica.isSynchronised || replica !== this.#deps.replica()) return;
    this.#merged.add(other.id);
    if (!isPartial || this.gap === '') this.#markSynchronised();
  }

  #markSynchronised(): void {
    this.#deps.replica().markSynchronised();
    this.#merged.clear();
  }

  /** Starts at a random offset, so that permanently rejected entries do not block later ones. */
  #rotated<Each>(all: readonly Each[]): readonly Each[] {
    const start = Math.floor(this.#deps.random.next() * all.length);
    return [...all.slice(start), ...all.slice(0, start)];
  }

  async #fetch(other: MemberMetadata, keys: readonly string[]): Promise<number> {
    const given = await this.#ask(other, { ask: 'give', keys: keys.slice(0, ENTRIES_MAX) });
    return this.#take(kvEntries.parse(given));
  }

  /** @returns how many entries were new to the peer */
  async #offer(other: MemberMetadata, entries: readonly KvEntry[]): Promise<number> {
    return kvAccepted.parse(
      await this.#ask(other, { ask: 'take', entries: fittingEntries(entries) }),
    );
  }

  #take(given: readonly unknown[], forgedMax?: number): number {
    const replica = this.#deps.replica();
    const accepted = replica.mergeAll(given, forgedMax);
    const recentMs = this.#deps.clock.wallMs() - RECENT_MS;
    for (const entry of accepted) if (stampMs(entry.stamp) > recentMs) this.broadcast(entry);
    return accepted.length;
  }

  /** Members that miss the broadcast catch up through anti-entropy. */
  #broadcastPending(): void {
    this.#cancelBroadcast = undefined;
    const { replica, log } = this.#deps;
    const pending = [...this.#pending].flatMap((key) => replica().find(key) ?? []);
    const batch = fittingEntries(pending);
    this.#pending.clear();
    for (const entry of pending.slice(batch.length)) this.broadcast(entry);
    if (batch.length === 0) return;
    for (const other of this.#neighbours(FANOUT)) {
      this.#ask(other, { ask: 'take', entries: batch }).catch((error) => {
        log.debug('failed to replicate a value', { to: other.name, reason: messageOf(error) });
      });
    }
  }

  async #ask(other: MemberMetadata, request: KvRequest): Promise<unknown> {
    return this.#deps.cluster.wire?.rpc.send(other, KV, request);
  }

  /** Picks `count` peers at random. */
  #neighbours(count: number, except?: ReadonlySet<string>): readonly MemberMetadata[] {
    const { cluster, random } = this.#deps;
    const others = (cluster.membership?.members() ?? []).filter(
      (each) => this.#isNeighbour(each) && !except?.has(each.metadata.id),
    );
    const chosen: MemberMetadata[] = [];
    while (chosen.length < count && others.length > 0) {
      const [next] = others.splice(Math.floor(random.next() * others.length), 1);
      if (next !== undefined) chosen.push(next.metadata);
    }
    return chosen;
  }

  /** A departed member may still hold the zone key. */
  #isNeighbour({ state, metadata }: MemberView): boolean {
    const self = this.#deps.cluster.membership?.self.metadata;
    return state === 'alive' && metadata.zone === self?.zone && metadata.id !== self.id;
  }
}

function differenceOf(replica: KvReplica, digest: readonly string[]): Omit<KvDifference, 'wallMs'> {
  const own = replica.digest();
  const parts = digest.flatMap((hash, part) => (hash === own[part] ? [] : [part]));
  const entries = replica.all().filter(({ key }) => parts.includes(bucketOf(key)));
  return { parts, versions: entries.map(({ key, version }) => [key, version]) };
}
