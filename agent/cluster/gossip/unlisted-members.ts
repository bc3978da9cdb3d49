import type { MetadataBroadcast } from './broadcast';
import type { GossipDeps } from './gossip-deps';
import type { RemoteMembers } from './remote-members';
import type { Roster } from './roster';

/** Earlier misses are discarded after this many intervals without a response. */
const GAP_MAX = 3;

interface Missed {
  readonly notedMs: number;
  readonly sinceMs: ReadonlyMap<MetadataBroadcast, number>;
}

interface UnlistedParts {
  readonly roster: Roster;
  readonly remoteMembers: RemoteMembers;
}

/**
 * Remote members that are alive here but missing from the neighbouring zone's lists. That zone
 * never saw them or has forgotten them, so the relay declares them gone. A live member refutes
 * this.
 */
export class UnlistedMembers {
  readonly #deps: GossipDeps;
  readonly #parts: UnlistedParts;
  /** By neighbouring zone. */
  readonly #missed = new Map<string, Missed>();

  constructor(deps: GossipDeps, parts: UnlistedParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /**
   * @param members metadata missing from every responding relay, since that zone may be partitioned
   */
  note(zone: string, members: readonly MetadataBroadcast[]): void {
    const { clock, config } = this.#deps;
    const { roster, remoteMembers } = this.#parts;
    const nowMs = clock.nowMs();
    const last = this.#missed.get(zone);
    const isRecent = last !== undefined && nowMs - last.notedMs < GAP_MAX * config.borderIntervalMs;
    const earlier = isRecent ? last.sinceMs : undefined;
    const missed = new Map(
      members.map((broadcast) => [broadcast, earlier?.get(broadcast) ?? nowMs]),
    );
    this.#missed.set(zone, { notedMs: nowMs, sinceMs: missed });
    for (const [broadcast, sinceMs] of missed) {
      // One miss is no proof: the metadata may be in transit, or the relay may be joining.
      if (nowMs - sinceMs < config.borderIntervalMs) continue;
      const member = roster.get(broadcast.metadata.id);
      if (member?.broadcast === broadcast && member.state === 'alive')
        remoteMembers.declareGone(member);
    }
  }
}
