import { formatBytes, formatPercent, NOT_KNOWN } from '@/common/base/format';
import type { NodeRow, NodeVitals } from '@/common/fleet/node';

/** Level of detail per node. */
export type FleetDensity = 'cards' | 'tiles' | 'cells';

const CARDS_MAX = 1;
const TILES_MAX = 48;

export function fleetDensity(nodes: number): FleetDensity {
  if (nodes <= CARDS_MAX) return 'cards';
  return nodes <= TILES_MAX ? 'tiles' : 'cells';
}

export interface FleetGroup {
  readonly name: string;
  readonly nodes: readonly NodeRow[];
}

/** Groups by name, each with all its nodes. Ungrouped nodes come last. */
export function byGroup(nodes: readonly NodeRow[]): FleetGroup[] {
  const groups = new Map<string, NodeRow[]>();
  const alone: NodeRow[] = [];
  for (const node of nodes) {
    if (node.groups.length === 0) alone.push(node);
    for (const name of node.groups) {
      const members = groups.get(name) ?? [];
      members.push(node);
      groups.set(name, members);
    }
  }
  const named = [...groups].map(([name, members]) => ({ name, nodes: members }));
  named.sort((a, b) => a.name.localeCompare(b.name));
  return alone.length === 0 ? named : [...named, { name: 'ungrouped', nodes: alone }];
}

/** Text alternative for the usage bars: `CPU 12%, memory 45%, disk 71%`. */
export function vitalsText({ vitals }: NodeRow): string {
  const parts = [
    ['CPU', vitals.cpuPercent],
    ['memory', vitals.memoryPercent],
    ['disk', vitals.diskPercent],
  ] as const;
  return parts.map(([name, percent]) => `${name} ${percentOrUnknown(percent)}`).join(', ');
}

/**
 * Caption for the disk percentage: `29.7 GiB used`. Omits the total size because the percentage, as
 * in df, excludes reserved blocks.
 */
export function diskText({ diskUsedBytes, diskTotalBytes }: NodeVitals): string {
  if (diskUsedBytes !== null) return `${formatBytes(diskUsedBytes)} used`;
  return diskTotalBytes === null ? '' : `of ${formatBytes(diskTotalBytes)}`;
}

export function percentOrUnknown(percent: number | null): string {
  return percent === null ? NOT_KNOWN : formatPercent(percent);
}
