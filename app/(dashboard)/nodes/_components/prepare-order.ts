import { CHECK_STATES_BY_RANK, type CheckCounts, sumOfCounts } from '@/common/base/check-counts';
import { type NodeRow, type NodeStatusName, nodeStatus } from '@/common/fleet/node';
import type { NodeSort } from './node-params';

/**
 * Number of rows out of sort order. Rows stay in place while viewed and are re-sorted on request.
 */
export function outOfOrder(
  rows: readonly NodeRow[],
  { sort, dir }: { readonly sort: NodeSort; readonly dir: 'asc' | 'desc' },
  nowMs: number,
): number {
  const sign = dir === 'desc' ? -1 : 1;
  const sorted = [...rows].sort((a, b) => compare(KEYS[sort], [a, b], { sign, nowMs }));
  return rows.filter((row, index) => sorted[index] !== row).length;
}

type Key = string | number | null;

const KEYS: Readonly<Record<NodeSort, (row: NodeRow, nowMs: number) => Key>> = {
  name: ({ name }) => name.toLowerCase(),
  state: (row, nowMs) => {
    return STATE_RANKS[nodeStatus(row, nowMs)] ?? null;
  },
  // Compares counts lexicographically, as the server does.
  checks: ({ checks }) => (sumOfCounts(checks) === 0 ? null : weightOf(checks)),
  cpu: ({ vitals }) => vitals.cpuPercent,
  memory: ({ vitals }) => vitals.memoryPercent,
  disk: ({ vitals }) => vitals.diskPercent,
  load: ({ vitals }) => vitals.load1,
  // Versions change only on reconnect, and the server compares them by component.
  version: () => null,
  // Whole seconds, matching the display.
  age: ({ lastReportMs }) => (lastReportMs === null ? null : -Math.floor(lastReportMs / 1_000)),
};

/** Matches the server's order. Unlisted states come last. */
const STATE_RANKS: Readonly<Partial<Record<NodeStatusName, number>>> = {
  down: 2,
  stale: 1,
  unreporting: 1,
  live: 0,
  left: -1,
};

/** Sort key for the counts, with the worst state most significant. */
function weightOf(checks: CheckCounts): string {
  return CHECK_STATES_BY_RANK.map((state) => String(checks[state]).padStart(6, '0')).join();
}

/** Stable comparison. Unknown values come last in either direction. */
function compare(
  keyOf: (row: NodeRow, nowMs: number) => Key,
  [a, b]: readonly [NodeRow, NodeRow],
  { sign, nowMs }: { readonly sign: number; readonly nowMs: number },
): number {
  const [left, right] = [keyOf(a, nowMs), keyOf(b, nowMs)];
  if (left === null || right === null) return Number(left === null) - Number(right === null);
  if (left === right) return 0;
  return left < right ? -sign : sign;
}
