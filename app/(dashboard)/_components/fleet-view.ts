import { CHECK_STATUS } from '@/app/_components/ui/check-status';
import { healthOf } from '@/app/_components/ui/health-of';
import { nodeStatusKind } from '@/app/_components/ui/node-status';
import type { StatusKind } from '@/app/_components/ui/status';
import { CHECK_STATES_BY_RANK } from '@/common/base/check-counts';
import { formatBytes, formatPercent, NOT_KNOWN } from '@/common/base/format';
import {
  NODE_STATUSES,
  type NodeCounts,
  type NodeRow,
  type NodeVitals,
  nodeStatus,
  type Overview,
} from '@/common/fleet/node';

/** Level of detail per node. */
export type FleetDensity = 'cards' | 'tiles' | 'cells';

const CARDS_MAX = 1;
const TILES_MAX = 48;

export function fleetDensity(nodes: number): FleetDensity {
  if (nodes <= CARDS_MAX) return 'cards';
  return nodes <= TILES_MAX ? 'tiles' : 'cells';
}

/** Combines admission, staleness, checks and self-reported health into one status. */
export function nodeKind(node: NodeRow, nowMs: number): StatusKind {
  const kind = nodeStatusKind(node, nowMs);
  return kind === 'ok' ? (healthOf(node)?.kind ?? kind) : kind;
}

const WORST_FIRST: readonly StatusKind[] = [
  'critical',
  'stale',
  'warning',
  'unknown',
  'pending',
  'ok',
  'revoked',
];

/** For sorting: lower is worse. */
export function healthRank(node: NodeRow, nowMs: number): number {
  return WORST_FIRST.indexOf(nodeKind(node, nowMs));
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

/** Groups nodes by status. Unadmitted nodes are neither live nor stale. */
export function countStatuses(nodes: readonly NodeRow[], nowMs: number): NodeCounts {
  const statuses = nodes.map((node) => nodeStatus(node, nowMs));
  const counts = NODE_STATUSES.map((one) => [one, statuses.filter((of) => of === one).length]);
  return Object.fromEntries(counts) as NodeCounts;
}

export type FleetTotals = Pick<Overview, 'counts' | 'collectorsFailing'>;

/** Uses the live rows if they cover the whole fleet, otherwise the server's latest counts. */
export function fleetTotals(overview: Overview, nowMs: number): FleetTotals {
  if (overview.leftOut > 0) return overview;
  const { nodes } = overview;
  return {
    counts: countStatuses(nodes, nowMs),
    collectorsFailing: nodes.reduce((sum, node) => sum + node.collectorsFailing, 0),
  };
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

/** `1 critical, 2 warning, 17 OK`; empty if there are no checks. */
export function checksText({ checks }: Pick<NodeRow, 'checks'>): string {
  return CHECK_STATES_BY_RANK.filter((state) => checks[state] > 0)
    .map(
      (state) => `${checks[state]} ${CHECK_STATUS[state].word.replace(/^[A-Z](?=[a-z])/, lower)}`,
    )
    .join(', ');
}

const lower = (letter: string) => letter.toLowerCase();

export function percentOrUnknown(percent: number | null): string {
  return percent === null ? NOT_KNOWN : formatPercent(percent);
}
