import { isPresent } from '@/agent/cluster/gossip/broadcast';
import type { Membership } from '@/agent/cluster/gossip/membership';
import type { PeerRpc } from '@/agent/cluster/peer-rpc';
import { atNextTick, TICK_MS } from '@/agent/platform/shared-tick';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { MemberMetadata } from '@/common/fleet/member';
import { type SignedSwitch, storedSwitch } from '@/common/protocol/enforcement-config';

export interface SwitchPeersDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Membership and peer RPC, available while gossip is running. */
  readonly cluster: {
    readonly membership: Pick<Membership, 'self' | 'members'> | undefined;
    readonly wire: { readonly rpc: PeerRpc } | undefined;
  };
  readonly isConnected: () => boolean;
  readonly held: () => SignedSwitch | null;
  /** Receives a peer's unverified state. */
  readonly offer: (signed: SignedSwitch | null) => void;
}

const TOPIC = 'switch';
const ROUND_MS = 1_000;
/** Rounds for which a change is broadcast. */
const ROUNDS = 6;
const CUT_OFF_FANOUT = 3;
/** How often an agent without its server polls a peer. */
const ASK_MS = 4_000;

/**
 * Replicates the kill switch through a zone: two agents compare states and keep the later one.
 * Changes are pushed, because an agent notices a lost server only after a delay. An idle zone with
 * a server sends nothing.
 */
export class SwitchPeers {
  readonly #deps: SwitchPeersDeps;
  #served: PeerRpc | undefined;
  #roundsLeft = 0;
  #fanout = 1;
  #askMs = 0;
  #isStarted = false;
  #cancel: Cancel = () => undefined;

  constructor(deps: SwitchPeersDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#isStarted = true;
    this.#serve();
    this.#round();
    this.#arm();
  }

  stop(): void {
    this.#isStarted = false;
    this.#cancel();
  }

  /**
   * Broadcasts a new state. An agent that learned it from a peer sends more, since its neighbours
   * probably lack the server too.
   */
  spread(from: 'server' | 'peer'): void {
    this.#fanout = from === 'peer' ? CUT_OFF_FANOUT : 1;
    this.#roundsLeft = ROUNDS;
    this.#arm();
  }

  #arm(): void {
    if (!this.#isStarted) return;
    const periodMs = this.#roundsLeft > 0 ? ROUND_MS : TICK_MS;
    this.#cancel();
    this.#cancel = atNextTick(this.#deps.clock, periodMs, () => this.start());
  }

  /** Gossip reopens its transport when its zone or keys change. */
  #serve(): void {
    const rpc = this.#deps.cluster.wire?.rpc;
    if (rpc === this.#served) return;
    this.#served = rpc;
    rpc?.serve(TOPIC, (_, body) => {
      this.#receive(body);
      return { held: this.#deps.held() };
    });
  }

  #round(): void {
    const { clock, random, isConnected } = this.#deps;
    if (this.#roundsLeft === 0 && (clock.nowMs() < this.#askMs || isConnected())) return;
    const others = this.#others();
    if (others.length === 0) return;
    const anyone = () => others[Math.floor(random.next() * others.length)];
    // The ring covers every member, while random choice misses a few.
    const chosen = [this.#roundsLeft === ROUNDS ? others[0] : anyone()];
    while (this.#roundsLeft > 0 && chosen.length < this.#fanout) chosen.push(anyone());
    this.#roundsLeft = Math.max(0, this.#roundsLeft - 1);
    this.#askMs = clock.nowMs() + ASK_MS;
    for (const other of new Set(chosen)) if (other !== undefined) void this.#compare(other);
  }

  /** Never rejects. */
  async #compare(other: MemberMetadata): Promise<void> {
    const { held, log } = this.#deps;
    try {
      this.#receive(await this.#served?.send(other, TOPIC, { held: held() }));
    } catch (error) {
      log.debug('kill switch sync failed', { with: other.name, reason: messageOf(error) });
    }
  }

  #receive(payload: unknown): void {
    this.#deps.offer(storedSwitch.safeParse(payload).data?.held ?? null);
  }

  /** The zone members that may respond, in ring order starting after this agent. */
  #others(): readonly MemberMetadata[] {
    const { membership } = this.#deps.cluster;
    if (membership === undefined) return [];
    const { id, zone } = membership.self.metadata;
    const members = membership
      .members()
      .filter(({ state, metadata }) => isPresent(state) && metadata.zone === zone)
      .map(({ metadata }) => metadata);
    return [
      ...members.filter((metadata) => metadata.id > id),
      ...members.filter((metadata) => metadata.id < id),
    ];
  }
}
