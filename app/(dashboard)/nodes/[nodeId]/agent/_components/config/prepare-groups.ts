import type { GroupMembership } from '@/common/monitoring/detection';

export interface GroupWithSources extends Omit<GroupMembership, 'sinceMs'> {
  /** Unique among the sources. */
  readonly key: string;
  /** Null until the node reports it. */
  readonly sinceMs: number | null;
}

/**
 * Membership sources by group. The server is authoritative for manual assignments, so removals show
 * immediately; the node's report only supplies the start time.
 */
export function groupsWithSources(
  given: readonly string[],
  reported: readonly GroupMembership[],
): readonly GroupWithSources[] {
  const manual = given.map((group) => {
    const known = reported.find((one) => one.source === 'given' && one.group === group);
    return { group, source: 'given' as const, detector: '', sinceMs: known?.sinceMs ?? null };
  });
  const own = reported.filter(({ source }) => source !== 'given');
  return [...manual, ...own]
    .map((reason) => ({
      ...reason,
      key: `${reason.group} ${reason.source} ${reason.detector}`,
    }))
    .sort((one, other) => one.group.localeCompare(other.group));
}
