import type { Clock } from '@/common/base/clock';
import { Missing } from '@/common/expression/values';
import type { KnownNodes } from '../generators/cluster-values';

/** The number of sequential slots. In a smaller cluster, each node has its own. */
const TURNS = 10;
const TURN_MS = 30_000;
/** The distance between the restarts of a correction, which must not wait for minutes. */
const STAGGER_MS = 3_000;
/** How long a manually granted slot lasts. */
const HOLD_MS = 60_000;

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
  #heldUntilMs = Number.NEGATIVE_INFINITY;
  #isInWave = (): boolean => false;

  constructor(deps: RemediationSlotDeps) {
    this.#deps = deps;
    this.#wholeMs = deps.clock.nowMs() + TURN_MS;
  }

  /** The time until changes may start; 0 if they may start now. */
  waitMs(): number {
    const { clock, nodes } = this.#deps;
    if (clock.nowMs() < this.#heldUntilMs) return 0;
    const members = nodes.members();
    // After a power failure, all nodes start at once with empty member lists.
    if (members instanceof Missing) return TURN_MS;
    const others = members
      .filter(({ state, metadata }) => state !== 'left' && metadata.id !== nodes.nodeId)
      .map(({ metadata }) => metadata.id);
    // A newly started node has a partial member list and would compute different slots from its
    // peers.
    const earlyMs = others.length === 0 ? 0 : Math.max(0, this.#wholeMs - clock.nowMs());
    const turns = Math.min(TURNS, others.length + 1);
    const own = others.filter((id) => id < nodes.nodeId).length % turns;
    const atMs = clock.wallMs() % (turns * TURN_MS);
    const beginMs = own * TURN_MS;
    if (atMs >= beginMs && atMs < beginMs + TURN_MS) return earlyMs;
    return Math.max(earlyMs, (beginMs - atMs + turns * TURN_MS) % (turns * TURN_MS));
  }

  /** How long after a correction arrives this node may interrupt a service. */
  staggerMs(): number {
    const { clock, nodes } = this.#deps;
    const members = nodes.members();
    if (clock.nowMs() < this.#heldUntilMs || members instanceof Missing) return 0;
    const ahead = members.filter(
      ({ state, metadata }) => state !== 'left' && metadata.id < nodes.nodeId,
    );
    return (ahead.length % TURNS) * STAGGER_MS;
  }

  /** Whether this node has its revision from a wave of an open rollout, which is its slot. */
  isInWave(): boolean {
    return this.#isInWave();
  }

  followWaves(isInWave: () => boolean): void {
    this.#isInWave = isInWave;
  }

  /** Grants this node a slot now, at an operator's request. */
  take(): void {
    this.#heldUntilMs = this.#deps.clock.nowMs() + HOLD_MS;
  }
}
