import { CHECK_STATES_BY_RANK } from '@/common/base/check-counts';
import { asCsv, type Cell } from '@/common/base/csv';
import type { NodeRow } from '@/common/fleet/node';

const HEAD = [
  'id',
  'name',
  'hostname',
  'groups',
  'last_report',
  'maintenance_until',
  'cpu_percent',
  'cpu_count',
  'memory_percent',
  'memory_total_bytes',
  'disk_percent',
  'disk_used_bytes',
  'disk_total_bytes',
  'disk_mount',
  'load1',
  'uptime_seconds',
  'collectors_failing',
  ...CHECK_STATES_BY_RANK.map((state) => `checks_${state}`),
  'os',
  'agent_version',
];

/** RFC 4180 CSV with a header row and UTC times. Unknown values are empty. */
export function nodesAsCsv(rows: readonly NodeRow[]): string {
  return asCsv([HEAD, ...rows.map(cellsOf)]);
}

function cellsOf({ vitals, ...node }: NodeRow): readonly Cell[] {
  return [
    node.id,
    node.name,
    node.hostname,
    node.memberOf.join(' '),
    node.lastReportMs === null ? null : new Date(node.lastReportMs).toISOString(),
    node.maintenance === null ? null : new Date(node.maintenance.untilMs).toISOString(),
    vitals.cpuPercent,
    vitals.cpuCount,
    vitals.memoryPercent,
    vitals.memoryTotalBytes,
    vitals.diskPercent,
    vitals.diskUsedBytes,
    vitals.diskTotalBytes,
    vitals.diskMount,
    vitals.load1,
    vitals.uptimeSeconds,
    node.collectorsFailing,
    ...CHECK_STATES_BY_RANK.map((state) => node.checks[state]),
    node.os,
    node.agentVersion,
  ];
}
