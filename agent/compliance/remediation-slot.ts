import type { Clock } from '@/common/base/clock';
import { Missing } from '@/common/expression/values';
import type { KnownNodes } from './generators/cluster-values';

/** So many parts of the cluster change one after the other; of fewer nodes each by itself. */
const TURNS = 10;
const TURN_MS = 30_000;
/** For so long a node whose turn a person made it may begin changes. */
const TAKEN_MS = 60_000;

export interface RemediationSlotDeps {
  readonly clock: Clock;
  readonly nodes: KnownNodes;
}

/**
 * Staggers remediation across a cluster without coordination, using the member order and the clock.
 * Dead members count too, so that partitions keep the same slots.
 */
export class RemediationSlot {
  readonly #deps: RemediationSlotDeps;
  readonly #wholeMs: number;
  #takenUntilMs = Number.NEGATIVE_INFINITY;

  constructor(deps: RemediationSlotDeps) {
    this.#deps = deps;
    this.#wholeMs = deps.clock.nowMs() + TURN_MS;
  }

  /** 0 while changes may begin; else how long until they may. */
  waitMs(): number {
    const { clock, nodes } = this.#deps;
    if (clock.nowMs() < this.#takenUntilMs) return 0;
    const members = nodes.members();
    // After a power cut all of them know nobody, and all at once.
    if (members instanceof Missing) return TURN_MS;
    const others = members
      .filter(({ state, card }) => state !== 'left' && card.id !== nodes.nodeId)
      .map(({ card }) => card.id);
    // Who has just started knows some of the others, and would count otherwise than they do.
    const earlyMs = others.length === 0 ? 0 : Math.max(0, this.#wholeMs - clock.nowMs());
    const turns = Math.min(TURNS, others.length + 1);
    const own = others.filter((id) => id < nodes.nodeId).length % turns;
    const atMs = clock.wallMs() % (turns * TURN_MS);
    const beginMs = own * TURN_MS;
    if (atMs >= beginMs && atMs < beginMs + TURN_MS) return earlyMs;
    return Math.max(earlyMs, (beginMs - atMs + turns * TURN_MS) % (turns * TURN_MS));
  }

  /** A person wants this very node to change now. */
  take(): void {
    this.#takenUntilMs = this.#deps.clock.nowMs() + TAKEN_MS;
  }
}
