/** The effect of a move on the Raft cluster in which the node votes. */
export interface RaftMoveEffect {
  /**
   * `replaced`: another node takes its vote; `removed`: the cluster shrinks; `stays`: it cannot
   * leave the voters, and counts as a failed one.
   */
  readonly outcome: 'replaced' | 'removed' | 'stays';
  readonly votersAfter: number;
  /** How many more voters may then fail. Negative without a quorum. */
  readonly failureToleranceAfter: number;
}

/** A service of the node, which the zone loses as a member. */
export interface ServiceMoveEffect {
  readonly id: string;
  readonly isPassing: boolean;
  /** The other live nodes of the zone on which it is passing. */
  readonly otherPassing: number;
}

/** What moving a node to another zone would change. */
export interface MovePreview {
  readonly from: string;
  readonly to: string;
  readonly targetHasGossip: boolean;
  /** An offline node moves when it reconnects. */
  readonly isLive: boolean;
  /** Null if the node is no voter; `unknown` if it may be one, but no agent responded. */
  readonly raft: RaftMoveEffect | 'unknown' | null;
  readonly services: readonly ServiceMoveEffect[];
  /** Why the agent would not follow the move, if it would not. */
  readonly warning?: string;
}
