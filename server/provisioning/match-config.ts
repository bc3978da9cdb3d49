import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import type { FleetNames } from '@/server/monitoring/fleet-name-queries';
import { type ApplyContext, type Located, locating } from './apply-context';
import { invalidAt } from './config-file';
import type { MatchEntry } from './config-schema';

/** Omits empty keys. A node keeps its ID only if it has no unique name. */
export async function exportMatch(
  fleet: FleetNames,
  { nodeIds, ...rest }: AlertMatcher,
): Promise<object> {
  const nodes = await Promise.all(
    nodeIds.map(async (id) => {
      const name = (await fleet.nodesNamed(id))[0]?.name ?? id;
      const named = await fleet.nodesNamed(name);
      return named.length === 1 && named[0]?.id === id ? name : id;
    }),
  );
  return Object.fromEntries(
    Object.entries({ nodes, ...rest }).filter(([, value]) => value.length > 0),
  );
}

/**
 * Rejects unknown nodes: matchers store IDs, so they would not match even after they enrol.
 * @param stored the current matchers, which may keep nodes that have been removed
 */
export async function matcherOf(
  { fleet, changes }: ApplyContext,
  { entry, at }: Located<{ readonly match: MatchEntry }>,
  stored: readonly AlertMatcher[],
): Promise<AlertMatcher> {
  const { nodes, items, ...rest } = entry.match;
  const given = { ...rest, nodeIds: nodes, ...(items.length > 0 && { items }) };
  const matcher = await locating(at('match', 'nodes'), () => fleet.resolve(given));
  const added = matcher.nodeIds.filter((id) => !stored.some(({ nodeIds }) => nodeIds.includes(id)));
  const [unknown] = await fleet.unmatched({ nodeIds: added });
  if (unknown !== undefined) throw invalidAt(at('match', 'nodes'), unknown);
  changes.warn(at('match'), await locating(at('match', 'group'), () => fleet.unmatched(matcher)));
  return matcher;
}
