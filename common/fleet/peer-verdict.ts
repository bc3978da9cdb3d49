import type { MemberState } from './member';

/** A node's state as derived from its peers' reports. */
export interface PeerVerdict {
  readonly state: MemberState;
  /**
   * When the server also failed to reach a dead or left node; otherwise null. A later report from
   * the node invalidates it.
   */
  readonly confirmedMs: number | null;
}

/** One reporting member's view of another. */
export interface PeerOpinion {
  readonly state: MemberState;
  /** Whether both are in the same zone. Members are only probed within their zone. */
  readonly isOfZone: boolean;
}

/**
 * The majority opinion about a node, from its zone if any member reports, or else from all that
 * know it. An isolated peer is outvoted, and the larger side of a partition wins.
 * @param opinions from reporting peers only
 * @returns `undefined` without opinions
 */
export function peerConsensus(opinions: readonly PeerOpinion[]): MemberState | undefined {
  const ofZone = opinions.filter(({ isOfZone }) => isOfZone);
  const counted = ofZone.length > 0 ? ofZone : opinions;
  const holders = (state: MemberState) => counted.filter((one) => one.state === state).length;
  const [alive, suspect] = [holders('alive'), holders('suspect')];
  const [dead, left] = [holders('dead'), holders('left')];
  if (counted.length === 0) return undefined;
  if (dead + left > alive + suspect) return left > dead ? 'left' : 'dead';
  return suspect > alive ? 'suspect' : 'alive';
}
