import { CHECK_STATES_BY_RANK, type CheckCounts, sumOfCounts } from '@/common/base/check-counts';
import { healthRank } from '@/common/base/health';
import { type NodeRow, nodeStatus } from '@/common/fleet/node';
import { connectionRank, currentHealth } from '@/common/fleet/node-health';
import { directionOf, type NodeParams, type NodeSort } from './node-params';

/**
 * Number of rows out of sort order. Rows stay in place while viewed and are re-sorted on request.
 */
export function outOfOrder(rows: readonly NodeRow[], order: Order, nowMs: number): number {
  const sorted = rows.toSorted(byColumn(order, nowMs));
  return rows.filter((row, index) => sorted[index] !== row).length;
}

type Order = Pick<NodeParams, 'sort' | 'dir'>;
type Key = string | number | null;

const KEYS: Readonly<Record<NodeSort, (row: NodeRow, nowMs: number) => Key>> = {
  name: ({ name }) => name.toLowerCase(),
  health: (row, nowMs) => -healthRank(currentHealth(row, nowMs)),
  state: (row, nowMs) => {
    const rank = connectionRank(nodeStatus(row, nowMs));
    return rank && -rank;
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

/** Sort key for the counts, with the worst state most significant. */
function weightOf(checks: CheckCounts): string {
  return CHECK_STATES_BY_RANK.map((state) => String(checks[state]).padStart(6, '0')).join();
}

/** Stable comparison. Unknown values come last in either direction. */
export function byColumn(order: Order, nowMs: number): (a: NodeRow, b: NodeRow) => number {
  const sign = directionOf(order) === 'desc' ? -1 : 1;
  return (a, b) => {
    const [left, right] = [KEYS[order.sort](a, nowMs), KEYS[order.sort](b, nowMs)];
    if (left === null || right === null) return Number(left === null) - Number(right === null);
    return left === right ? 0 : left < right ? -sign : sign;
  };
}
