import { grouped } from '@/common/base/grouped';
import type { ServiceClient } from '@/server/monitoring/roles/service-client-store';
import { canProbe, type PathCandidates } from './choose-paths';
import type { FleetNode } from './probed-fleet-queries';
import type { MemberRef } from './reachability-store';

/** Of a service's clients, and of a member's neighbours, this many are considered. */
const CANDIDATES_MAX = 8;

/** Proposes a bounded number of probing nodes for each member, so that the work is linear. */
export class ProbingFleet {
  readonly #nodes: ReadonlyMap<string, FleetNode>;
  readonly #places: ReadonlyMap<string, number>;
  readonly #byZone: ReadonlyMap<string, readonly FleetNode[]>;
  readonly #clients = new Map<string, { ids: ReadonlySet<string>; probing: FleetNode[] }>();

  /** @param nodes in a stable order */
  constructor(nodes: readonly FleetNode[], clients: readonly ServiceClient[]) {
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
    this.#places = new Map(nodes.map(({ id }, at) => [id, at]));
    this.#byZone = grouped(nodes.filter(canProbe), ({ zone }) => zone);
    for (const [roleId, uses] of grouped(clients, (use) => use.roleId)) {
      const ids = new Set(uses.map(({ nodeId }) => nodeId));
      const probing = [...ids].sort().flatMap((id) => this.#nodes.get(id) ?? []);
      this.#clients.set(roleId, { ids, probing: probing.filter(canProbe) });
    }
  }

  find(nodeId: string): FleetNode | undefined {
    return this.#nodes.get(nodeId);
  }

  /** Its place among the nodes, from 0 to below 1. */
  positionOf(nodeId: string): number {
    return (this.#places.get(nodeId) ?? 0) / Math.max(1, this.#places.size);
  }

  /** @returns undefined if the member's node is no longer admitted */
  candidatesFor({ nodeId, roleId }: MemberRef): PathCandidates | undefined {
    const member = this.#nodes.get(nodeId);
    if (member === undefined) return undefined;
    const clients = this.#clients.get(roleId);
    return {
      member,
      nodes: this.#nodes,
      clients: this.#after(member, clients?.probing ?? []),
      neighbours: this.#after(member, this.#byZone.get(member.zone) ?? []),
      isClient: (id) => clients?.ids.has(id) ?? false,
    };
  }

  /** Each member starts at another place in the list, so that no node probes them all. */
  #after({ id }: FleetNode, nodes: readonly FleetNode[]): FleetNode[] {
    const start = Math.round(this.positionOf(id) * nodes.length);
    const length = Math.min(nodes.length, CANDIDATES_MAX + 1);
    return Array.from({ length }, (_, at) => nodes[(start + at) % nodes.length] ?? [])
      .flat()
      .filter((node) => node.id !== id);
  }
}
