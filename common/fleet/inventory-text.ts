import { formatCount, formatPlural } from '../base/format';
import type { GapReason, Inventory, InventoryGap, InventoryKind } from './inventory';

export const INVENTORY_NODES_MAX = 2_000;

const DATA: Readonly<Record<InventoryKind, string>> = {
  packages: 'packages',
  updates: 'pending updates',
  ports: 'listening ports',
  certificates: 'certificates',
};

/** What was found, and on how many nodes it was looked for. */
export function inventorySummary(kind: InventoryKind, inventory: Inventory): string {
  const { rows, total, nodeNames, comparison, truncated } = inventory;
  const searched = formatPlural(Object.keys(nodeNames).length, 'node');
  const shown = rows.length < total ? `${rows.length} of ` : '';
  const incomplete =
    truncated > 0 ? ` The list is incomplete on ${formatPlural(truncated, 'node')}.` : '';
  if (comparison !== undefined) return comparisonSummary(comparison, inventory);
  if (kind === 'certificates')
    return `${shown}${formatPlural(total, 'certificate')}, soonest expiry first.${incomplete}`;
  return `${shown}${formatPlural(total, 'entry', 'entries')} on ${searched}.${incomplete}`;
}

function comparisonSummary(
  { name, operator, version, installedOn }: NonNullable<Inventory['comparison']>,
  { rows, total, nodeNames }: Inventory,
): string {
  const searched = Object.keys(nodeNames).length;
  if (searched === 0) return 'No node could be searched.';
  const nodes = formatPlural(searched, 'searched node');
  if (installedOn === 0)
    return `A package named ${name} is installed on 0 of ${nodes}. Search for ${name} alone to see similar names.`;
  const matching = new Set(rows.flatMap(({ nodeIds }) => nodeIds)).size;
  const count = `${rows.length < total ? 'at least ' : ''}${formatCount(matching)}`;
  return `${name} ${operator} ${version} matches ${count} of ${nodes}. The package is installed on ${formatCount(installedOn)}.`;
}

/** A sentence that the names of the nodes follow. */
export function gapText(kind: InventoryKind, { reason, count }: InventoryGap): string {
  const [were, have, their] =
    count === 1 ? ['was', 'it has', 'its'] : ['were', 'they have', 'their'];
  const because: Readonly<Record<GapReason, string>> = {
    'no-data': `${have} not reported ${DATA[kind]}`,
    'node-limit': `a search is limited to ${formatCount(INVENTORY_NODES_MAX)} nodes. Select a group to include the rest`,
    truncated: `${their} package list is too long to be reported completely`,
    'unknown-manager': `${their} agent does not report the package manager. Upgrade the agent`,
    'unknown-order': `OpsBro does not know how ${their} package manager orders versions`,
    'invalid-version': `${their} package manager, apk, cannot compare these versions. Use a form such as 3.0.15 or 3.0.15-r1`,
  };
  return `${formatPlural(count, 'node')} ${were} not searched, because ${because[reason]}:`;
}

/** Shown instead of an empty table. It speaks only of what was searched. */
export function emptyInventoryText(
  kind: InventoryKind,
  { nodeNames, missing }: Inventory,
): { readonly title: string; readonly help?: string } {
  if (kind === 'certificates') {
    const help =
      'Certificates of HTTPS and TLS monitors, and of nginx, Apache and HAProxy on your nodes, are listed here.';
    return { title: 'No matching certificates', help };
  }
  if (Object.keys(nodeNames).length > 0)
    return { title: missing > 0 ? 'No match on the searched nodes' : 'No matching entries' };
  return {
    title: 'No node was searched',
    help: 'Nodes report their inventory shortly after they join.',
  };
}
