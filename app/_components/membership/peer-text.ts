import { formatMs, formatPlural } from '@/common/base/format';
import type { MembershipEvidence } from '@/common/fleet/membership-view';
import type { NodeStatusName } from '@/common/fleet/node';
import { suspicionText } from '@/common/fleet/suspicion-text';

/**
 * Summarises the peers that consider a node down, or those that reach it and the lowest latency.
 */
export function peerText(evidence: MembershipEvidence, status: NodeStatusName): string {
  const { heldBy, reachedBy, reachedByCount, names } = evidence;
  const witnesses = heldBy.filter(({ reports }) => reports);
  const [witness] = witnesses;
  if (witness !== undefined) {
    const { state } = witness;
    const same = witnesses.filter((one) => one.state === state).length;
    const why = suspicionText(witness.accusations, (id) => names[id] ?? id.slice(0, 8), 2);
    const still = status === 'live' && state !== 'suspect' ? '; still reporting to the server' : '';
    return `${STATES[state]} according to ${formatPlural(same, 'peer')}${why === '' ? '' : `: ${why}`}${still}`;
  }
  const [nearest] = reachedBy;
  if (nearest === undefined) return '';
  return `reachable from ${formatPlural(reachedByCount, 'peer')}, ${nearest.name} in ${formatMs(nearest.ms)}`;
}

const STATES = { suspect: 'suspect', dead: 'dead', left: 'left' } as const;
