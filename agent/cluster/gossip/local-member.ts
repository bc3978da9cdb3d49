import type { Cancel } from '@/common/base/clock';
import type { MemberMetadata } from '@/common/fleet/member';
import type { Awareness } from './awareness';
import type { LeftBroadcast, MetadataBroadcast } from './broadcast';
import type { GossipCounters } from './counters';
import { RANKS } from './dissemination';
import type { GossipDeps, MetadataFacts } from './gossip-deps';
import { createMetadata } from './metadata';
import type { PacketSender } from './packet-sender';
import type { Roster } from './roster';

/** Suspicions within this interval share one refutation. */
const REFUTATION_INTERVAL_MS = 500;

interface OwnParts {
  readonly roster: Roster;
  readonly mail: PacketSender;
  readonly awareness: Awareness;
  readonly counters: GossipCounters;
  /** The incarnation has changed and should be persisted. */
  readonly onRaised: () => void;
}

/** This member's own metadata. Only the member itself increments its incarnation. */
export class LocalMember {
  readonly #deps: GossipDeps;
  readonly #parts: OwnParts;
  #facts: MetadataFacts;
  #broadcast: MetadataBroadcast;
  #left: LeftBroadcast | null = null;
  #sentMs: number;
  #refutedMs = Number.NEGATIVE_INFINITY;
  #cancel: Cancel | null = null;

  constructor(deps: GossipDeps, parts: OwnParts, incarnation: number) {
    this.#deps = deps;
    this.#parts = parts;
    this.#facts = deps.facts;
    this.#sentMs = deps.clock.nowMs();
    this.#broadcast = this.#signed(incarnation);
    parts.roster.countSelf(this.metadata, 1);
  }

  get broadcast(): MetadataBroadcast {
    return this.#broadcast;
  }

  get metadata(): MemberMetadata {
    return this.#broadcast.metadata;
  }

  /** Null until it leaves. */
  get left(): LeftBroadcast | null {
    return this.#left;
  }

  /** Changes to check counts alone are rate-limited. */
  setFacts(facts: MetadataFacts): void {
    const isSame = worded({ ...facts, zone: '' }) === worded({ ...this.#facts, zone: '' });
    if (isSame) return;
    const { checks } = this.#facts;
    const isCountsOnly =
      worded({ ...facts, checks }) === worded({ ...this.#facts, zone: facts.zone });
    this.#facts = { ...facts, zone: this.#facts.zone };
    const { clock, config } = this.#deps;
    if (isCountsOnly) this.#later(this.#sentMs + config.cardIntervalMs - clock.nowMs());
    else this.raise(this.metadata.incarnation + 1);
  }

  /**
   * @param reporter the suspecting member, for the log
   * @param isProven the suspicion is first-hand, so this agent may be responding too slowly
   * @returns whether the current incarnation was suspected and is refuted with a higher one
   */
  refute(incarnation: number, reporter: string, isProven = false): boolean {
    if (this.#left !== null || incarnation !== this.metadata.incarnation) return false;
    const { clock, log } = this.#deps;
    const waitMs = this.#refutedMs + REFUTATION_INTERVAL_MS - clock.nowMs();
    if (waitMs > 0) {
      this.#later(waitMs);
      return false;
    }
    this.#refutedMs = clock.nowMs();
    if (isProven) this.#parts.awareness.change(1);
    this.#parts.counters.refuted += 1;
    log.info('suspicion refuted', { accuser: reporter, incarnation });
    this.raise(incarnation + 1);
    return true;
  }

  /** Broadcasts new metadata. */
  raise(incarnation: number): void {
    if (this.#left !== null || incarnation > Number.MAX_SAFE_INTEGER) return;
    const { clock } = this.#deps;
    const { mail, onRaised, roster } = this.#parts;
    this.#cancel?.();
    this.#cancel = null;
    this.#sentMs = clock.nowMs();
    roster.countSelf(this.metadata, -1);
    this.#broadcast = this.#signed(incarnation);
    roster.countSelf(this.metadata, 1);
    mail.spread(this.#broadcast, RANKS.own);
    onRaised();
  }

  /** No metadata is broadcast afterwards. */
  leave(): LeftBroadcast {
    this.#cancel?.();
    const { id, incarnation } = this.metadata;
    const unsigned = { kind: 'left', id, incarnation, by: 'itself' } as const;
    const left = { ...unsigned, signature: this.#deps.keys.sign(unsigned) };
    this.#left = left;
    return left;
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = null;
  }

  #later(delayMs: number): void {
    if (this.#cancel !== null) return;
    const raise = () => this.raise(this.metadata.incarnation + 1);
    this.#cancel = this.#deps.clock.after(Math.max(0, delayMs), raise);
  }

  #signed(incarnation: number): MetadataBroadcast {
    const { epoch, keys } = this.#deps;
    const metadata = createMetadata(this.#facts, keys.id, incarnation, epoch.valueMs);
    const unsigned = { kind: 'alive', metadata, lineage: keys.lineage } as const;
    return { ...unsigned, signature: keys.sign(unsigned) };
  }
}

function worded(facts: MetadataFacts): string {
  return JSON.stringify(facts);
}
