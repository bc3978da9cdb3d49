import type { Membership } from '@/agent/cluster/gossip/membership';
import type { PeerRpc } from '@/agent/cluster/peer-rpc';
import { atNextTick } from '@/agent/platform/shared-tick';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';
import { isStatusFinal, type UplinkStatus } from '../uplink-status';
import { availableFiles, availablePacks, PACKS, type PackRequest } from './pack-peer-protocol';
import { PackPeerServer } from './pack-peer-server';
import type { PushedPacks } from './pushed-packs';

export interface PackPeersDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** The revisions directory. */
  readonly directory: string;
  /** Membership and peer RPC, available while gossip is running. */
  readonly cluster: {
    readonly serverZone: string;
    readonly membership: Pick<Membership, 'self' | 'members' | 'find'> | undefined;
    readonly wire: { readonly rpc: PeerRpc } | undefined;
  };
  readonly uplink: { status(): Pick<UplinkStatus, 'state' | 'reason'> };
  readonly packs: Pick<PushedPacks, 'running' | 'refused' | 'offer'>;
}

const LOOK_MS = 10_000;
/** Enough time for a server restart or a relay failover. */
const ALONE_MS = 30_000;

/**
 * Spreads packs between peers while no server is reachable, directly or through a relay. A node
 * that was offline polls its zone's members in turn. Deployments are server-signed, so peers need
 * not be trusted. A connected node serves nothing, or nodes that the server rejects could fetch
 * from it.
 */
export class PackPeers {
  readonly #deps: PackPeersDeps;
  readonly #giver: PackPeerServer;
  #served: PeerRpc | undefined;
  #answeredMs: number;
  #cancel: Cancel = () => undefined;
  #isStopped = false;

  constructor(deps: PackPeersDeps) {
    this.#deps = deps;
    this.#giver = new PackPeerServer(deps.directory);
    this.#answeredMs = deps.clock.nowMs();
  }

  start(): void {
    const { clock, cluster } = this.#deps;
    const rpc = cluster.wire?.rpc;
    if (rpc !== this.#served) {
      rpc?.serve(PACKS, ({ id }, body) => {
        const asker = cluster.membership?.find(id);
        const mayHave = asker !== undefined && this.#isNeighbour(asker) && this.#isAlone();
        return mayHave ? this.#giver.answer(body) : undefined;
      });
    }
    this.#served = rpc;
    const again = () => {
      if (!this.#isStopped) this.#cancel = atNextTick(clock, LOOK_MS, () => this.start());
    };
    if (this.#isAlone()) void this.#ask().finally(again);
    else again();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  /** No server has responded for long enough. A rejection counts as a response. */
  #isAlone(): boolean {
    const { clock, uplink } = this.#deps;
    if (isStatusFinal(uplink.status())) this.#answeredMs = clock.nowMs();
    return clock.nowMs() - this.#answeredMs >= ALONE_MS;
  }

  /** Packs are specific to a zone, and a departed or evicted member may still hold its key. */
  #isNeighbour({ state, metadata }: MemberView): boolean {
    const self = this.#deps.cluster.membership?.self.metadata;
    return state === 'alive' && metadata.zone === self?.zone && metadata.id !== self.id;
  }

  /** Never rejects. */
  async #ask(): Promise<void> {
    const { cluster, packs, random, log, clock } = this.#deps;
    const { membership, wire, serverZone } = cluster;
    const others = (membership?.members() ?? []).filter((member) => this.#isNeighbour(member));
    const metadata = others[Math.floor(random.next() * others.length)]?.metadata;
    if (metadata === undefined || wire === undefined) return;
    try {
      const ask = (request: PackRequest) => write(wire.rpc, metadata, request);
      const known = { ...packs.running(), refused: [...packs.refused()] };
      const held = availablePacks.parse(await ask({ ask: 'orders', ...known }));
      if (held.global === null && held.own === null) return;
      log.info('fetching packs from a peer', { from: metadata.name });
      await packs.offer(
        { zone: serverZone, ...held },
        {
          nowMs: () => clock.wallMs(),
          texts: async (hashes) =>
            availableFiles.parse(await ask({ ask: 'texts', hashes: [...hashes] })),
        },
      );
    } catch (error) {
      log.info('failed to fetch packs from a peer', {
        from: metadata.name,
        reason: messageOf(error),
      });
    }
  }
}

function write(rpc: PeerRpc, to: MemberMetadata, request: PackRequest): Promise<unknown> {
  return rpc.send(to, PACKS, request);
}
