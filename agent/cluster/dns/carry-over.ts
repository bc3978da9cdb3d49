import type { MemberView } from '@/common/fleet/member';
import { type CatalogNode, presenceOf } from './service-catalog';

/**
 * Fills what gossip has not learned since its start from the catalog before it. Anything that it
 * has learned takes precedence.
 * @returns `current` itself if nothing is missing
 */
export function carryOver(
  current: readonly CatalogNode[],
  previous: readonly CatalogNode[],
  members: readonly MemberView[],
  wallMs: number,
): readonly CatalogNode[] {
  const seen = members.filter((view) => presenceOf(view, wallMs) !== 'unseen');
  const seenIds = new Set(seen.map(({ metadata }) => metadata.id));
  const nodes = new Map(current.map((node) => [node.member.id, node]));
  const carried = previous.flatMap((before): CatalogNode[] => {
    if (!seenIds.has(before.member.id)) return [before];
    const node = nodes.get(before.member.id);
    if (!node?.services.some(({ isPending }) => isPending)) return [];
    const services = node.services.map((service) => {
      const known = before.services.find(({ id, isPending }) => id === service.id && !isPending);
      return service.isPending && known
        ? { ...service, health: known.health, isPending: false }
        : service;
    });
    return [{ ...node, services }];
  });
  for (const node of carried) nodes.set(node.member.id, node);
  return carried.length === 0 ? current : [...nodes.values()];
}
