import type { Clock } from '@/common/base/clock';
import type { MemberView } from '@/common/fleet/member';
import type { ZoneNodes } from '@/common/protocol/zone-config';
import { isPresent } from './gossip/broadcast';
import type { Gossip } from './gossip/gossip';

/** How much of its zone this agent has seen since gossip started. */
export interface ZoneContact {
  /** Why the member list may be incomplete; otherwise empty. */
  readonly membersGap: string;
  /** Why a node that is out of reach may have other data; otherwise empty. */
  readonly peersGap: string;
  /** The same for a store that has never been synchronised, which also waits for stale nodes. */
  readonly firstSyncGap: string;
}

export interface ZoneContactDeps {
  readonly clock: Clock;
  readonly gossip: Pick<Gossip, 'self' | 'members' | 'joined'>;
  /** The addresses of each seed other than this agent; none while it is unresolved. */
  readonly seeds: () => ReadonlyMap<string, readonly string[]>;
  /** Undefined without a server. */
  readonly zoneNodes: () => ZoneNodes | undefined;
  /** Other hosts can join this agent, even if it has no seeds. */
  readonly isReachable: boolean;
  readonly hasParentZone: () => boolean;
}

/** The time for peers to find an agent that has started. */
const SETTLE_MS = 30_000;
/** A member that has been dead for longer is not part of the same restart. */
const RESTART_MS = 600_000;

/** Distinguishes a single node from one that has not reached its peers yet. */
export class ZoneContactTracker implements ZoneContact {
  readonly #deps: ZoneContactDeps;
  readonly #startedMs: number;
  #contactMs = Number.POSITIVE_INFINITY;
  /** From then on, failure detection decides who is available. */
  #hasMembers = false;

  constructor(deps: ZoneContactDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.nowMs();
  }

  get membersGap(): string {
    this.update();
    return this.#hasMembers ? '' : this.peersGap;
  }

  get peersGap(): string {
    const { clock, isReachable } = this.#deps;
    const peers = this.#peers();
    const silent = peers.find(({ state }) => state === 'dead' || state === 'suspect');
    if (silent !== undefined) return `member ${silent.metadata.name} does not respond`;
    const seed = this.#silentSeed();
    if (seed !== undefined) return `seed ${seed} has not responded`;
    const unseen = this.#unseenNodes().find(({ isStale }) => !isStale);
    if (unseen !== undefined) return `node ${unseen.name} has not responded`;
    const isEarly =
      isReachable && peers.length === 0 && clock.nowMs() - this.#startedMs < SETTLE_MS;
    return isEarly ? 'the agent has just started and has not discovered any peers yet' : '';
  }

  get firstSyncGap(): string {
    // Without the server's list, a silent seed may be the only node that has the data.
    const seed = this.#deps.zoneNodes() === undefined ? this.#unknownSeed() : undefined;
    if (seed !== undefined) return this.peersGap || `seed ${seed} has not responded`;
    const stale = this.#unseenNodes().find(({ isStale }) => isStale);
    return stale === undefined
      ? this.peersGap
      : `node ${stale.name} is offline; start it, or remove it from the server`;
  }

  /** Call soon after a member has changed. */
  update(): void {
    if (this.#hasMembers) return;
    const { clock, gossip } = this.#deps;
    const peers = this.#peers();
    if (!peers.some(({ state }) => isPresent(state))) return;
    this.#contactMs = Math.min(this.#contactMs, clock.nowMs());
    // Members of the previous run count as dead until they are seen.
    const isAwaited = peers.some(
      ({ state, sinceMs }) => state === 'dead' && clock.wallMs() - sinceMs < RESTART_MS,
    );
    const hasList = gossip.joined.size > 0 || this.#silentSeed() === undefined;
    this.#hasMembers = (hasList && !isAwaited) || clock.nowMs() - this.#contactMs >= SETTLE_MS;
  }

  #peers(): readonly MemberView[] {
    const { gossip } = this.#deps;
    const { id, zone } = gossip.self.metadata;
    return gossip.members().filter(({ metadata }) => metadata.zone === zone && metadata.id !== id);
  }

  #unseenNodes(): ZoneNodes {
    const { gossip, zoneNodes } = this.#deps;
    const seen = new Set(gossip.members().map(({ metadata }) => metadata.id));
    return (zoneNodes() ?? []).filter(({ id }) => !seen.has(id));
  }

  #silentSeed(): string | undefined {
    const { clock, gossip, hasParentZone } = this.#deps;
    // Seeds of the parent zone may never appear as members, and a seed does not name its zone.
    const isSettled = clock.nowMs() - this.#startedMs >= SETTLE_MS;
    if (hasParentZone() && isSettled && gossip.members().length > 1) return undefined;
    return this.#unknownSeed();
  }

  #unknownSeed(): string | undefined {
    const { gossip, seeds } = this.#deps;
    const known = new Set([
      ...gossip.joined,
      ...gossip.members().flatMap(({ metadata }) => metadata.addresses),
    ]);
    return [...seeds()].find(([, addresses]) => !addresses.some((each) => known.has(each)))?.[0];
  }
}
