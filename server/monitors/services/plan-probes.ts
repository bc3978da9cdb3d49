import type { ProbeRequest } from '@/common/base/probe-requests';
import type { ProbePath } from '@/common/monitoring/reachability';
import type { MemberProbe } from '@/common/packs/service-health';
import { canProbe, choosePaths, type PathCandidates } from './choose-paths';
import { localTarget, remoteTarget } from './probe-address';
import type { ListeningMember } from './probed-fleet-queries';
import type { ProbingFleet } from './probing-fleet';
import type { StoredReachability } from './reachability-store';

export type PlannedProbe = Omit<MemberProbe, 'response' | 'output' | 'isSilenced'>;

/** Databases, caches and printers, which log or print an HTTP request. */
const OTHER_PROTOCOL_PORTS = [3306, 5432, 6379, 9100, 11_211, 27_017];
const SYSTEM_PORTS = 1_024;

/** The regular paths of declared probes. A role that has only a port is probed from its own node. */
export function planProbes(
  members: readonly ListeningMember[],
  fleet: ProbingFleet,
  stored: readonly StoredReachability[],
): PlannedProbe[] {
  const statuses = new Map(stored.map((one) => [`${one.nodeId} ${one.roleId}`, one.status]));
  return members.flatMap((member) => {
    const candidates = fleet.candidatesFor(member);
    if (candidates === undefined || !canProbe(candidates.member)) return [];
    const { nodeId: memberId, roleId, service, probes } = member;
    const status = statuses.get(`${memberId} ${roleId}`) ?? { service, checks: [], paths: [] };
    const paths =
      probes === null
        ? undeclaredPaths(member, members, candidates)
        : choosePaths(status, probes, candidates, new Set()).filter(mayRepeat);
    return paths.map(({ nodeId, nodeName, request, address, port, isLocal, isClient, usual }) => ({
      ...{ memberId, roleId, service, isDeclared: probes !== null, usual: usual?.response },
      ...{ nodeId, nodeName, request, address, port, isLocal, isClient },
    }));
  });
}

/**
 * Follows a port that the change has moved. While nothing listens, it keeps the earlier target.
 * @returns undefined if the node no longer has the service, or no longer declares the request
 */
export function replanProbe(
  probe: MemberProbe,
  members: readonly ListeningMember[],
  fleet: ProbingFleet,
): PlannedProbe | undefined {
  const { memberId, roleId, request, isDeclared, isLocal } = probe;
  const member = members.find((one) => one.nodeId === memberId && one.roleId === roleId);
  const [own, from] = [fleet.find(memberId), fleet.find(probe.nodeId)];
  if (member === undefined || own === undefined || from === undefined) return undefined;
  const declared = member.probes?.find((one) => one.request === request);
  if (declared === undefined && (isDeclared || member.probes !== null)) return undefined;
  const { endpoints } = declared ?? member;
  const target = isLocal ? localTarget(endpoints) : remoteTarget(endpoints, own, from);
  return { ...probe, ...(target && { address: target.address, port: target.port }) };
}

/** The regular probes ration the requests that could get a node banned. */
function mayRepeat({ isClosed, isLocal, last }: ProbePath): boolean {
  if (isClosed || last?.response === 'unsafe') return false;
  return isLocal || last?.response !== 'denied';
}

function undeclaredPaths(
  { nodeId, endpoints, isDetected }: ListeningMember,
  all: readonly ListeningMember[],
  { member }: PathCandidates,
): ProbePath[] {
  const target = localTarget(endpoints);
  if (target === undefined || isDetected) return [];
  const { address, port } = target;
  const isKnownService = all.some(
    (other) =>
      other.nodeId === nodeId &&
      (other.isDetected || other.probes !== null) &&
      other.endpoints.some((endpoint) => endpoint.port === port),
  );
  const place = { nodeId, nodeName: member.name, isLocal: true, isClient: false, address, port };
  const requests: ProbeRequest[] = isKnownService ? [] : likelyRequests(port);
  return requests.map((request) => ({ ...place, request }));
}

function likelyRequests(port: number): ProbeRequest[] {
  if (port === 443 || port === 8443) return ['https', 'tcp'];
  const isOther = (port < SYSTEM_PORTS && port !== 80) || OTHER_PROTOCOL_PORTS.includes(port);
  return isOther ? ['tcp'] : ['http', 'tcp'];
}
