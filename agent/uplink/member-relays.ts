import type { Duplex } from 'node:stream';
import type { Membership } from '@/agent/cluster/gossip/membership';
import { DeferredStream } from '@/agent/cluster/tunnel/deferred-stream';
import type { TunnelTransport } from '@/agent/cluster/tunnel/tunnel-wire';
import { AppError } from '@/common/base/errors';
import type { MemberView } from '@/common/fleet/member';
import { type ZonePlace, ZoneTree } from '@/common/fleet/zone-tree';
import type { Relay, Relays } from './relays';

/** Membership and transport, available while gossip is running. */
interface LiveMembers {
  readonly membership: Pick<Membership, 'self' | 'members' | 'find'>;
  readonly wire: Pick<TunnelTransport, 'open'>;
  readonly places: readonly ZonePlace[];
}

/** The relays that gossip knows, and tunnels through them. */
export class MemberRelays implements Relays {
  readonly #live: () => LiveMembers | undefined;

  /** @param live read each time, because gossip restarts after a zone or key change */
  constructor(live: () => LiveMembers | undefined) {
    this.#live = live;
  }

  /**
   * Sorted by direct server access, then own zone, then round-trip time. Relays of descendant zones
   * lack this agent's zone key.
   */
  list(): readonly Relay[] {
    const live = this.#live();
    if (live === undefined) return [];
    const { membership, places } = live;
    const { self } = membership;
    const tree = new ZoneTree(places);
    const isBelow = ({ metadata }: MemberView) =>
      tree.relation(self.metadata.zone, metadata.zone) === 'below';
    const isForeign = ({ metadata }: MemberView) => Number(metadata.zone !== self.metadata.zone);
    const isCutOff = ({ metadata }: MemberView) => Number(!metadata.reachesServer);
    const roundTripMs = (member: MemberView) => member.roundTripMs ?? Number.POSITIVE_INFINITY;
    return membership
      .members()
      .filter(({ state }) => state === 'alive')
      .filter(({ metadata }) => metadata.isRelay && metadata.id !== self.metadata.id)
      .filter((member) => !isBelow(member))
      .sort(
        (a, b) =>
          isCutOff(a) - isCutOff(b) ||
          isForeign(a) - isForeign(b) ||
          order(roundTripMs(a), roundTripMs(b)) ||
          order(a.metadata.id, b.metadata.id),
      )
      .map(({ metadata: { id, name } }) => ({ id, name }));
  }

  dial({ id, name }: Relay, hops: number): Duplex {
    return new DeferredStream(async (signal) => {
      const live = this.#live();
      const [address] = live?.membership.find(id)?.metadata.addresses ?? [];
      if (live === undefined || address === undefined) {
        throw new AppError('UNREACHABLE', `The relay ${name} is no longer a known member.`);
      }
      return live.wire.open(address, { hops }, signal);
    });
  }
}

function order<Value extends number | string>(one: Value, other: Value): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}
