import type { SimCluster } from './sim-cluster';
import type { SimMember } from './sim-member';

/** The ground truth that members must converge to. */
export interface Standing {
  /** Members that are up, healthy and not superseded; their views are compared. */
  readonly present: readonly SimMember[];
  /** IDs with no running process, whose last run did not announce a leave. */
  readonly gone: ReadonlySet<string>;
  readonly left: ReadonlySet<string>;
}

/**
 * Among hosts with one key, the last started wins. If it is gone, nothing is expected of the
 * others, and the ID is in none of the three sets.
 */
export function standingOf(cluster: SimCluster): Standing {
  const present: SimMember[] = [];
  const gone = new Set<string>();
  const left = new Set<string>();
  for (const [id, instances] of instancesById(cluster)) {
    const latest = instances.reduce((one, other) => (other.epochMs > one.epochMs ? other : one));
    if (latest.runs === 0) continue;
    if (latest.gossip !== undefined && !latest.hasLeft) present.push(latest);
    else if (instances.length > 1) continue;
    else if (latest.hasLeft) left.add(id);
    else gone.add(id);
  }
  return { present, gone, left };
}

function instancesById(cluster: SimCluster): Map<string, SimMember[]> {
  const found = new Map<string, SimMember[]>();
  for (const member of cluster.members) {
    const instances = found.get(member.id);
    if (instances === undefined) found.set(member.id, [member]);
    else instances.push(member);
  }
  return found;
}
