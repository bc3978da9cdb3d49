import type { IncidentRow } from '@/common/alerting/incident';
import type { Attention } from '@/common/fleet/node';

type Item = Pick<Attention, 'check' | 'nodeId' | 'nodes'>;

/** @returns a handled incident; undefined if any of the item's incidents is unhandled */
export function handledBy(item: Item, incidents: readonly IncidentRow[]): IncidentRow | undefined {
  const own = incidents.filter((incident) => isAbout(incident, item));
  return own.some(({ standing }) => standing === 'needs-you') ? undefined : own[0];
}

/** A check on many nodes is one item but may span several incidents. */
function isAbout({ check, node }: IncidentRow, item: Item): boolean {
  if (check !== item.check) return false;
  return item.nodes > 1 || node?.id === item.nodeId;
}
