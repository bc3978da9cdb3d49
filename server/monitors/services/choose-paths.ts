import type { ProbePath, Reachability } from '@/common/monitoring/reachability';
import type { DeclaredProbe } from '@/common/monitoring/service-probe';
import { accepts, localTarget, remoteTarget } from './probe-address';
import { hasChanged, pathKey } from './probe-path';
import type { FleetNode } from './probed-fleet-queries';

/** Besides the member's own node. */
const OTHER_NODES = 2;

/** The nodes that could probe a member, each list in order of preference. */
export interface PathCandidates {
  readonly member: FleetNode;
  readonly clients: readonly FleetNode[];
  readonly neighbours: readonly FleetNode[];
  readonly nodes: ReadonlyMap<string, FleetNode>;
  readonly isClient: (nodeId: string) => boolean;
}

export function canProbe({ isLive, capabilities }: FleetNode): boolean {
  return isLive && capabilities?.includes('service-probes') === true;
}

/** Keeps the paths that have learned something, and moves to clients while nothing fails. */
export function choosePaths(
  { paths, problem }: Reachability,
  probes: readonly DeclaredProbe[],
  candidates: PathCandidates,
  avoided: Pick<ReadonlySet<string>, 'has'>,
): ProbePath[] {
  return probes.flatMap((probe) => {
    const known = paths
      .filter(({ request }) => request === probe.request)
      .flatMap((path) => updated(path, probe, candidates) ?? []);
    const isSettled = problem === undefined && !known.some(hasChanged);
    const fresh = (node: FleetNode): ProbePath[] => {
      const target = canProbe(node) ? targetOf(probe, node, candidates) : undefined;
      return target ? [{ ...placeOf(node, candidates), request: probe.request, ...target }] : [];
    };
    const local = known.find(({ isLocal }) => isLocal) ?? fresh(candidates.member);
    const remote = known.filter(({ isLocal }) => !isLocal);
    const isPinned = (path: ProbePath): boolean => problem?.paths.includes(pathKey(path)) ?? false;
    const isUsable = ({ nodeId }: ProbePath): boolean =>
      canProbe(candidates.nodes.get(nodeId) ?? candidates.member);
    const ranked = [
      ...remote.filter(isPinned),
      ...remote.filter((path) => isUsable(path) && (path.isClient || !isSettled)),
      ...candidates.clients.flatMap((node) => knownOr(remote.filter(isUsable), node, fresh)),
      ...remote.filter(isUsable),
      ...candidates.neighbours.flatMap(fresh),
      ...remote,
    ];
    const isAvoided = (path: ProbePath): number => Number(!path.usual && avoided.has(path.nodeId));
    const sorted = distinct(ranked).sort((one, other) => isAvoided(one) - isAvoided(other));
    return [local, withoutGap(sorted)].flat();
  });
}

function knownOr(
  known: readonly ProbePath[],
  node: FleetNode,
  fresh: (node: FleetNode) => ProbePath[],
): ProbePath[] {
  const path = known.find(({ nodeId }) => nodeId === node.id);
  return path === undefined ? fresh(node) : [path];
}

function distinct(paths: readonly ProbePath[]): ProbePath[] {
  return paths.filter((path, at) => paths.findIndex((one) => one.nodeId === path.nodeId) === at);
}

/** A path that has learned stays until one of those that replace it has. */
function withoutGap(ranked: readonly ProbePath[]): ProbePath[] {
  const chosen = ranked.slice(0, OTHER_NODES);
  const learned = ranked.find(({ usual }) => usual !== undefined);
  return learned === undefined || chosen.includes(learned)
    ? chosen
    : [...chosen.slice(0, -1), learned];
}

/**
 * Follows an address that has moved, and a port that has moved to where it is declared.
 * @returns undefined if the path is no longer needed
 */
function updated(
  before: ProbePath,
  probe: DeclaredProbe,
  candidates: PathCandidates,
): ProbePath | undefined {
  const node = candidates.nodes.get(before.nodeId);
  if (node === undefined) return undefined;
  const { isClosed: _, ...open } = before;
  const path = { ...open, ...placeOf(node, candidates) };
  const target = targetOf(probe, node, candidates);
  if (target?.address === path.address && target.port === path.port) return path;
  if (path.usual === undefined)
    return target && { ...placeOf(node, candidates), request: path.request, ...target };
  if (target !== undefined && (target.port === path.port || !probe.isFallback))
    return { ...path, ...target, ...(path.last && { last: { ...path.last, count: 1 } }) };
  // The member may still listen there, at an address that is no longer known to be its own.
  const isStillThere = probe.endpoints.some(
    (endpoint) => endpoint.port === path.port && accepts(endpoint, path.address),
  );
  return isStillThere ? undefined : { ...path, isClosed: true };
}

function targetOf(
  { endpoints }: DeclaredProbe,
  node: FleetNode,
  { member }: PathCandidates,
): Pick<ProbePath, 'address' | 'port'> | undefined {
  return node.id === member.id ? localTarget(endpoints) : remoteTarget(endpoints, member, node);
}

function placeOf(
  { id, name }: FleetNode,
  { member, isClient }: PathCandidates,
): Pick<ProbePath, 'nodeId' | 'nodeName' | 'isLocal' | 'isClient'> {
  return { nodeId: id, nodeName: name, isLocal: id === member.id, isClient: isClient(id) };
}
