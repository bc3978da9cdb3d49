import type { MemberState } from '@/common/fleet/member';
import type {
  ClusterNode,
  Disagreement,
  ZonePartition,
  ZoneView,
} from '@/common/fleet/membership-view';
import type { MembersSeen } from '@/common/fleet/reported-membership';

/** An agent's response, or the reason it failed. */
export type MemberListResponse =
  | { readonly is: 'list'; readonly list: MembersSeen }
  | { readonly is: 'none'; readonly problem: string };

export interface DigestGroup {
  readonly digest: string;
  readonly nodes: readonly ClusterNode[];
}

export interface RequestedView {
  readonly group: DigestGroup;
  readonly asked: ClusterNode;
  readonly answer: MemberListResponse;
}

export const NODES_SHOWN = 50;
const DISAGREEMENTS_MAX = 200;

/** Groups nodes by membership digest, largest group first. */
export function digestGroups(nodes: readonly ClusterNode[]): DigestGroup[] {
  const byDigest = new Map<string, ClusterNode[]>();
  for (const node of nodes) {
    if (node.digest === '') continue;
    const others = byDigest.get(node.digest) ?? [];
    others.push(node);
    byDigest.set(node.digest, others);
  }
  return [...byDigest]
    .map(([digest, members]) => ({ digest, nodes: members }))
    .sort((a, b) => b.nodes.length - a.nodes.length || (a.digest < b.digest ? -1 : 1));
}

type Compared = Pick<ZonePartition, 'zone' | 'views' | 'disagreements' | 'disagreementCount'>;

/** Finds disagreements between the member lists of one node per group. */
export function compareViews(zone: string, asked: readonly RequestedView[]): Compared {
  const ofZone = asked.map(({ answer }) => {
    // Views of other zones converge later and do not indicate a partition.
    return answer.is === 'list' ? answer.list.members.filter((one) => one.zone === zone) : null;
  });
  const lists = ofZone.map((members) => members && statesOf(members));
  const names = new Map(ofZone.flatMap((list) => (list ?? []).map(({ id, name }) => [id, name])));
  const all = [...names].flatMap(([id, name]): Disagreement[] => {
    const states = lists.map((states) => states?.get(id) ?? null);
    return isDisputed(states, lists) ? [{ id, name, states }] : [];
  });
  all.sort((a, b) => a.name.localeCompare(b.name));
  return {
    zone,
    views: asked.map(viewOf),
    disagreements: all.slice(0, DISAGREEMENTS_MAX),
    disagreementCount: all.length,
  };
}

type States = ReadonlyMap<string, MemberState>;

function statesOf(members: MembersSeen['members']): States {
  return new Map(members.map(({ id, state }) => [id, state]));
}

/** Nodes that did not respond have no opinion. */
function isDisputed(
  states: readonly (MemberState | null)[],
  lists: readonly (States | null)[],
): boolean {
  return new Set(states.filter((_, view) => lists[view] !== null)).size > 1;
}

function viewOf({ group, asked, answer }: RequestedView): ZoneView {
  return {
    digest: group.digest,
    nodes: group.nodes.slice(0, NODES_SHOWN).map(({ id, name }) => ({ id, name })),
    nodeCount: group.nodes.length,
    asked: { id: asked.id, name: asked.name },
    problem: answer.is === 'none' ? answer.problem : '',
  };
}
