import { grouped } from '@/common/base/grouped';
import { isLoopbackEndpoint, type ServiceEndpoint } from '@/common/fleet/service-members';
import type { ConnectionSample, Flow } from '@/common/monitoring/connection-sample';

/** A listening socket of a service's member. */
export interface MemberSocket extends ServiceEndpoint {
  readonly roleId: string;
}

export interface MatchedNode {
  readonly id: string;
  readonly isLive: boolean;
  readonly addresses: readonly string[];
  readonly sockets: readonly MemberSocket[];
}

/** Connections from a node to a service. */
export interface ServiceUse {
  readonly nodeId: string;
  readonly roleId: string;
  readonly sourcePorts: readonly number[];
}

/** Matches sampled connections against the nodes' addresses and their services' sockets. */
export class ClientMatcher {
  readonly #owners: Map<string, MatchedNode | undefined>;

  constructor(nodes: readonly MatchedNode[]) {
    const owned = nodes.flatMap((node) => {
      const all = new Set([...node.addresses, ...node.sockets.map(({ address }) => address)]);
      return [...all].map((address) => ({ address, node }));
    });
    this.#owners = new Map();
    for (const [address, all] of grouped(owned, (one) => one.address))
      this.#owners.set(address, soleOwner(all.map(({ node }) => node)));
  }

  /** The services that the sampled node uses, and the nodes that use its services. */
  match(node: MatchedNode, sample: ConnectionSample): ServiceUse[] {
    const ownerOf = (address: string, flow: Flow): MatchedNode | undefined => {
      // The sample omits the address of an interface without carrier, such as an idle docker0.
      if (flow.source === flow.address) return node;
      if (isLoopbackEndpoint({ address }) || sample.addresses.includes(address)) return node;
      return this.#owners.get(address);
    };
    return [
      ...sample.outgoing.flatMap((flow) => usesOf(flow, node, ownerOf(flow.address, flow))),
      ...sample.incoming.flatMap((flow) => usesOf(flow, ownerOf(flow.source, flow), node)),
    ];
  }
}

/**
 * An address that several nodes have, such as that of docker0, identifies none of them. A node that
 * no longer reports yields its address to its replacement.
 */
function soleOwner(owners: readonly MatchedNode[]): MatchedNode | undefined {
  const current = owners.length > 1 ? owners.filter(({ isLive }) => isLive) : owners;
  return current.length === 1 ? current[0] : undefined;
}

function usesOf(flow: Flow, client?: MatchedNode, member?: MatchedNode): ServiceUse[] {
  if (client === undefined || member === undefined) return [];
  const roleIds = member.sockets.filter((one) => accepts(one, flow)).map(({ roleId }) => roleId);
  const { sourcePorts } = flow;
  return [...new Set(roleIds)].map((roleId) => ({ nodeId: client.id, roleId, sourcePorts }));
}

function accepts({ address, port }: MemberSocket, flow: Flow): boolean {
  if (port !== flow.port) return false;
  if (address === '0.0.0.0') return !flow.address.includes(':');
  return address === '::' || address === flow.address;
}
