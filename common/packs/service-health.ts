import type { ProbePath } from '@/common/monitoring/reachability';
import type { RoleHealth } from '@/common/monitoring/role';
import type { ResponseClass } from '@/common/monitoring/service-probe';

/** A service on one node, by its health condition and its probes. */
export interface NodeService {
  readonly name: string;
  readonly health: RoleHealth;
  /** Why it is not passing; otherwise empty. */
  readonly reason: string;
  /** A pack found it, and no role defines it. */
  readonly isDetected: boolean;
  /** The other nodes whose last probe succeeded. */
  readonly reachedFrom: readonly string[];
  /** It is passing, but a collector of its pack cannot monitor it yet. */
  readonly needsSetUp?: true;
}

/** A probe of one member from one node. `nodeId` and `nodeName` are those of the probing node. */
export interface MemberProbe
  extends Pick<
    ProbePath,
    'nodeId' | 'nodeName' | 'request' | 'address' | 'port' | 'isLocal' | 'isClient'
  > {
  readonly memberId: string;
  readonly roleId: string;
  readonly service: string;
  /** False for a role that has a port but no `probe`. */
  readonly isDeclared: boolean;
  /** Absent if the node could not run the probe. */
  readonly response?: ResponseClass | undefined;
  readonly output: string;
  /** What the regular probes have learned, if they have. */
  readonly usual?: ResponseClass | undefined;
  /** A silence names the service's reachability alert. */
  readonly isSilenced: boolean;
}

/** Probes services on demand, apart from their regular probes. */
export interface MemberProber {
  /** Probes each service of these nodes. Other nodes that respond slowly are left out. */
  probe(memberIds: readonly string[]): Promise<MemberProbe[]>;
  /** Repeats probes at their members' current ports. Those of a removed service are left out. */
  repeat(probes: readonly MemberProbe[]): Promise<MemberProbe[]>;
}

export function probeText({ service, port, response, output, ...from }: MemberProbe): string {
  const result =
    response === 'none'
      ? `is unreachable on port ${port}: ${output}`
      : `responds on port ${port} with ${output}`;
  return `${service} ${result}${from.isLocal ? '' : ` (from ${from.nodeName})`}`;
}

/** A detected service may be unknown only because it needs set-up. */
export function isUnhealthy({ health, isDetected }: NodeService): boolean {
  return isDetected ? health === 'failing' : health !== 'passing';
}

export function healthText({ health, needsSetUp }: NodeService): string {
  return needsSetUp ? 'needs set-up' : health;
}

/** Such as `ledger passing (reached from lb-1)`. */
export function serviceText(service: NodeService): string {
  const { name, reason, reachedFrom } = service;
  const reached = reachedFrom.length === 0 ? '' : `reached from ${reachedFrom.join(', ')}`;
  const note = reason || reached;
  return `${name} ${healthText(service)}${note === '' ? '' : ` (${note})`}`;
}
